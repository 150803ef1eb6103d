package dev.coordinator.server.signing;

import dev.coordinator.lease.InstanceId;
import dev.coordinator.lease.LeaseEpoch;
import dev.coordinator.lease.PoolName;
import dev.coordinator.server.signing.KeyRing.VerificationKey;
import dev.coordinator.server.signing.SigningKeyStore.SigningKey;
import dev.coordinator.server.signing.TokenSigner.FencingClaims;
import java.security.GeneralSecurityException;
import java.time.Instant;

/** Signer with a publicly known key, so that its tokens can be committed to files. */
final class FixedSigner {

    static final String CLUSTER = "c1";
    static final String AUDIENCE = "ledger";
    static final String POOL = "orders";
    static final long EPOCH = 7;

    /** Line of the signing key file. */
    static final String LINE =
            "3 BlDO5I7dnbPaU-NOOhAZJal8in54G_hzcIZA9xba10o LtQO_AySJxAb0WHg__uDHLazsHxSETJWYd3_GZSdArI"
                    + " MEECAQAwEwYHKoZIzj0CAQYIKoZIzj0DAQcEJzAlAgEBBCCVe/oTyl35WaJBm/GMbioXHrjVllD1xVaEq5gHtXc9FQ==";

    private static final SigningKey KEY = SigningKey.parse(LINE);

    private FixedSigner() {}

    /** Valid until the year 2100. */
    static String token() throws GeneralSecurityException {
        FencingClaims claims = new FencingClaims(
                new PoolName(POOL),
                new InstanceId("orders-1"),
                new LeaseEpoch(EPOCH),
                AUDIENCE,
                Instant.parse("2099-12-31T00:00:00Z").toEpochMilli(),
                86_400_000);
        return TokenSigner.signed(KEY, claims.toJson(CLUSTER));
    }

    /** JSON Web Key Set that verifies its tokens. */
    static String keys() {
        VerificationKey key = KEY.verification();
        return "{\"keys\":[{\"kty\":\"EC\",\"crv\":\"P-256\",\"alg\":\"ES256\",\"use\":\"sig\",\"kid\":\"" + key.id()
                + "\",\"x\":\"" + key.x() + "\",\"y\":\"" + key.y() + "\"}]}";
    }
}
