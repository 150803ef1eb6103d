package dev.coordinator.server.auth;

import com.nimbusds.jose.JOSEException;
import com.nimbusds.jose.JWSAlgorithm;
import com.nimbusds.jose.JWSHeader;
import com.nimbusds.jose.crypto.ECDSASigner;
import com.nimbusds.jose.jwk.Curve;
import com.nimbusds.jose.jwk.ECKey;
import com.nimbusds.jose.jwk.JWKSet;
import com.nimbusds.jose.util.Base64URL;
import com.nimbusds.jwt.JWTClaimsSet;
import com.nimbusds.jwt.SignedJWT;
import dev.coordinator.server.auth.AccessRules.TokenHash;
import java.math.BigInteger;
import java.nio.file.Path;
import java.util.Base64;
import org.bouncycastle.jce.ECNamedCurveTable;
import org.bouncycastle.math.ec.ECPoint;
import org.bouncycastle.util.BigIntegers;

/** Token issuer with a publicly known key, so that its tokens can be committed to files. */
final class FixedTokenIssuer {

    static final String TOKEN = "Zm9yIHRlc3RzOyBub3RoaW5nIGlzIG9wZW5lZCBieSBpdC4";

    static final String RULES = """
            principals:
              - name: ops
                tokens: [{hash: "%s"}]
            jwt:
              - {issuer: "%s", audience: "%s", keys: k, name: "${claims.sub}", clock_skew: 30s}
            grants:
              - {to: ["*"], may: [check_in], pools: ["${claims.pool}"], instances: ["${name}"]}
              - {to: [ops], may: [administer], pools: ["*"]}
            """.formatted(TokenHash.of(TOKEN), TestTokenIssuer.NAME, TestTokenIssuer.AUDIENCE);

    private static final ECKey KEY = key(BigInteger.valueOf(4_711));

    private FixedTokenIssuer() {}

    private static ECKey key(BigInteger secret) {
        ECPoint point = ECNamedCurveTable.getParameterSpec("P-256")
                .getG()
                .multiply(secret)
                .normalize();
        return new ECKey.Builder(
                        Curve.P_256,
                        Base64URL.encode(point.getAffineXCoord().getEncoded()),
                        Base64URL.encode(point.getAffineYCoord().getEncoded()))
                .d(Base64URL.encode(BigIntegers.asUnsignedByteArray(32, secret)))
                .build();
    }

    /** The key set under any file name. */
    static String keys(Path file) {
        return new JWKSet(KEY.toPublicJWK()).toString();
    }

    static String pem() throws JOSEException {
        return "-----BEGIN PUBLIC KEY-----\n"
                + Base64.getMimeEncoder().encodeToString(KEY.toECPublicKey().getEncoded())
                + "\n-----END PUBLIC KEY-----\n";
    }

    static String signed(JWTClaimsSet claims) throws JOSEException {
        SignedJWT token = new SignedJWT(new JWSHeader(JWSAlgorithm.ES256), claims);
        token.sign(new ECDSASigner(KEY));
        return token.serialize();
    }
}
