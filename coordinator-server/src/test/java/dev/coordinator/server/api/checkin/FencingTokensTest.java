package dev.coordinator.server.api.checkin;

import static dev.coordinator.server.api.TestNode.checkIn;
import static dev.coordinator.server.api.TestNode.statusOf;
import static dev.coordinator.server.api.TestNode.violations;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.google.rpc.Code;
import com.nimbusds.jose.JOSEException;
import com.nimbusds.jose.JOSEObjectType;
import com.nimbusds.jose.JWSAlgorithm;
import com.nimbusds.jose.crypto.ECDSAVerifier;
import com.nimbusds.jose.jwk.JWKSet;
import com.nimbusds.jwt.JWTClaimsSet;
import com.nimbusds.jwt.SignedJWT;
import dev.coordinator.client.Coordinator;
import dev.coordinator.client.Endpoint;
import dev.coordinator.client.Member;
import dev.coordinator.client.Membership;
import dev.coordinator.client.resource.FencingToken;
import dev.coordinator.client.resource.FencingVerifier;
import dev.coordinator.client.resource.TokenRefusedException;
import dev.coordinator.client.resource.VerificationKeys;
import dev.coordinator.client.token.ClientToken;
import dev.coordinator.server.api.AccessControlledNode;
import dev.coordinator.server.api.HttpNode;
import dev.coordinator.server.api.RecordingStreamObserver;
import dev.coordinator.testing.FullTier;
import dev.coordinator.testing.ManualTime;
import dev.coordinator.v1.CheckInRequest;
import dev.coordinator.v1.CheckInResponse;
import dev.coordinator.v1.ClusterOperationsServiceGrpc;
import dev.coordinator.v1.LeaseServiceGrpc;
import dev.coordinator.v1.Renewal;
import dev.coordinator.v1.Role;
import dev.coordinator.v1.RotateSigningKeysRequest;
import dev.coordinator.v1.SessionRequest;
import dev.coordinator.v1.SessionResponse;
import java.io.IOException;
import java.nio.file.Path;
import java.text.ParseException;
import java.time.Duration;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Signed fencing tokens, from the check-in that requests one to the resource that verifies it, with our own verifier
 * and with an independent JWT library.
 */
final class FencingTokensTest {

    @TempDir
    Path folder;

    private AccessControlledNode guarded;
    private HttpNode http;

    @BeforeEach
    void start() throws IOException {
        guarded = new AccessControlledNode(folder, AccessControlledNode.with("a", "b", "reader", "ops", "admin"));
        http = new HttpNode(guarded.node);
    }

    @AfterEach
    void stop() {
        guarded.close();
    }

    @Test
    void independentJwtLibraryVerifiesAToken() throws Exception {

        CheckInResponse response = leases("a").checkIn(requestingToken("a", 1, "ledger"));

        SignedJWT token = SignedJWT.parse(response.getSignedFencingToken());
        JWTClaimsSet claims = token.getJWTClaimsSet();

        assertThat(isSigned(token)).isTrue();
        assertThat(token.getHeader().getAlgorithm()).isEqualTo(JWSAlgorithm.ES256);
        assertThat(token.getHeader().getType()).isEqualTo(new JOSEObjectType("fencing+jwt"));
        assertThat(claims.getIssuer()).isEqualTo("cluster-a");
        assertThat(claims.getAudience()).containsExactly("ledger");
        assertThat(claims.getSubject())
                .as("no subject, so the token is no login")
                .isNull();
        assertThat(claims.getStringClaim("pool")).isEqualTo("orders");
        assertThat(claims.getStringClaim("instance")).isEqualTo("a");
        assertThat(claims.getLongClaim("epoch")).isEqualTo(response.getEpoch());
        assertThat(claims.getIssueTime().toInstant()).isEqualTo(ManualTime.START);
        assertThat(Duration.between(
                                claims.getIssueTime().toInstant(),
                                claims.getExpirationTime().toInstant())
                        .toMillis())
                .isBetween(response.getLeaseValidMs() - 1_000, response.getLeaseValidMs() + 1_000);
    }

    @Test
    void ourVerifierReadsTheKeysOverHttp() throws Exception {
        String token = leases("a").checkIn(requestingToken("a", 1, "ledger")).getSignedFencingToken();

        FencingToken read = verifier("ledger").verify("orders", token);

        assertThat(read.instance()).isEqualTo("a");
        assertThatThrownBy(() -> verifier("archive").verify("orders", token)).isInstanceOf(TokenRefusedException.class);
        assertThatThrownBy(() -> verifier("ledger").verify("bills", token)).isInstanceOf(TokenRefusedException.class);
    }

    @Test
    void onlyALeaseHolderThatRequestsATokenReceivesOne() {
        CheckInResponse silent =
                leases("a").checkIn(checkIn("orders", "a", 11, 1).build());
        CheckInResponse standby = leases("b").checkIn(requestingToken("b", 1, "ledger"));
        CheckInResponse repeated = leases("a").checkIn(requestingToken("a", 2, "ledger"));

        assertThat(silent.getRole()).isEqualTo(Role.ROLE_PRIMARY);
        assertThat(silent.getSignedFencingToken()).isEmpty();
        assertThat(standby.getRole()).isEqualTo(Role.ROLE_STANDBY);
        assertThat(standby.getSignedFencingToken()).isEmpty();
        assertThat(repeated.getSignedFencingToken()).isNotEmpty();
    }

    @Test
    void releaseReturnsNoToken() {
        leases("a").checkIn(requestingToken("a", 1, "ledger"));

        CheckInResponse released = leases("a")
                .checkIn(requestingToken("a", 2, "ledger").toBuilder()
                        .setRelease(true)
                        .build());

        assertThat(released.getSignedFencingToken()).isEmpty();
    }

    @Test
    void renewalInASessionReturnsANewToken() throws Exception {
        RecordingStreamObserver<SessionRequest, SessionResponse> observer = RecordingStreamObserver.thatIsRead();
        var up = LeaseServiceGrpc.newStub(guarded.showing("a")).session(observer);
        up.onNext(SessionRequest.newBuilder()
                .setId(1)
                .setCheckIn(requestingToken("a", 1, "ledger"))
                .build());
        CheckInResponse granted = observer.next().getCheckIn();

        up.onNext(SessionRequest.newBuilder()
                .setId(2)
                .setRenewal(Renewal.newBuilder()
                        .setHandle(granted.getHandle())
                        .setSeq(2)
                        .setHoldingEpoch(granted.getEpoch())
                        .setFencingAudience("archive"))
                .build());
        up.onCompleted();

        String renewed = observer.next().getCheckIn().getSignedFencingToken();
        assertThat(verifier("ledger")
                        .verify("orders", granted.getSignedFencingToken())
                        .epoch())
                .isEqualTo(granted.getEpoch());
        assertThat(verifier("archive").verify("orders", renewed).epoch()).isEqualTo(granted.getEpoch());
        assertThat(observer.ended())
                .as("the stream ends after the last response")
                .isEmpty();
    }

    @Test
    @FullTier("the client library runs on the machine's clock")
    void javaClientHasTheLatestToken() throws Exception {
        try (Coordinator coordinator = Coordinator.to(Endpoint.parseAll("127.0.0.1:" + guarded.node.server.port()))
                        .token(ClientToken.from(() -> "a"))
                        .connect();
                Membership membership = coordinator.join(Member.of("orders", "a"))) {
            membership.requestSignedTokens("ledger");
            await().until(() -> membership.signedFencingToken().isPresent());

            FencingToken read = verifier("ledger")
                    .verify("orders", membership.signedFencingToken().orElseThrow());
            assertThat(read.epoch()).isEqualTo(membership.fencingToken().orElseThrow());
        }
    }

    @Test
    void audienceThatIsNoValidUriIsRejected() {
        var status = statusOf(() -> leases("a").checkIn(requestingToken("a", 1, "led\"ger")));

        assertThat(violations(status)).singleElement().satisfies(violation -> {
            assertThat(violation.getField()).isEqualTo("fencing_audience");
            assertThat(violation.getDescription()).contains("256");
        });
    }

    @Test
    void publicKeysArePublic() throws Exception {
        var response = http.get("/.well-known/jwks.json");

        assertThat(response.statusCode()).isEqualTo(200);
        assertThat(JWKSet.parse(response.body()).getKeys()).singleElement().satisfies(key -> {
            assertThat(key.isPrivate()).isFalse();
            assertThat(key.computeThumbprint().toString()).isEqualTo(key.getKeyID());
        });
        assertThat(response.body()).doesNotContain("\"d\"");
    }

    @Test
    void onlyAdministratorsRotateKeys() throws Exception {
        CheckInResponse before = leases("a").checkIn(requestingToken("a", 1, "ledger"));
        RotateSigningKeysRequest revoke =
                RotateSigningKeysRequest.newBuilder().setRevoke(true).build();
        assertThat(statusOf(() -> operations("ops").rotateSigningKeys(revoke)).getCode())
                .isEqualTo(Code.PERMISSION_DENIED_VALUE);

        assertThat(operations("admin").rotateSigningKeys(revoke).getGeneration())
                .isEqualTo(1);

        CheckInResponse without = leases("a").checkIn(requestingToken("a", 2, "ledger"));
        assertThat(without.getRole()).isEqualTo(Role.ROLE_PRIMARY);
        assertThat(without.getSignedFencingToken()).isEmpty();
        assertThat(without.getNextCheckInMs()).as("should check in again soon").isLessThanOrEqualTo(1_000);

        guarded.node.signing.publish();
        String after = leases("a").checkIn(requestingToken("a", 3, "ledger")).getSignedFencingToken();
        assertThat(isSigned(SignedJWT.parse(after))).isTrue();
        assertThatThrownBy(() -> verifier("ledger").verify("orders", before.getSignedFencingToken()))
                .isInstanceOf(TokenRefusedException.class)
                .hasMessageContaining("its key is not a current key of the cluster");
    }

    private boolean isSigned(SignedJWT token) throws ParseException, IOException, InterruptedException, JOSEException {
        JWKSet keys = JWKSet.parse(http.get("/.well-known/jwks.json").body());
        return token.verify(new ECDSAVerifier(
                keys.getKeyByKeyId(token.getHeader().getKeyID()).toECKey()));
    }

    /** The verifier reads the machine's clock, so it must allow any difference from that of the node. */
    private FencingVerifier verifier(String audience) throws IOException, InterruptedException {
        String keys = http.get("/.well-known/jwks.json").body();
        return FencingVerifier.of("cluster-a", audience, VerificationKeys.from(() -> keys))
                .allowing(Duration.ofDays(36_500));
    }

    private LeaseServiceGrpc.LeaseServiceBlockingStub leases(String token) {
        return LeaseServiceGrpc.newBlockingStub(guarded.showing(token));
    }

    private ClusterOperationsServiceGrpc.ClusterOperationsServiceBlockingStub operations(String token) {
        return ClusterOperationsServiceGrpc.newBlockingStub(guarded.showing(token));
    }

    private static CheckInRequest requestingToken(String instance, long seq, String audience) {
        return checkIn("orders", instance, 11, seq).setFencingAudience(audience).build();
    }
}
