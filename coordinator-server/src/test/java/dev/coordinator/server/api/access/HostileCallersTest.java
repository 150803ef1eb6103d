package dev.coordinator.server.api.access;

import static dev.coordinator.server.api.AccessControlledNode.principal;
import static dev.coordinator.server.api.TestNode.checkIn;
import static dev.coordinator.server.api.TestNode.info;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.rpc.Code;
import com.google.rpc.Status;
import dev.coordinator.server.api.AccessControlledNode;
import dev.coordinator.server.api.HttpNode;
import dev.coordinator.server.api.RecordingStreamObserver;
import dev.coordinator.server.api.TestNode;
import dev.coordinator.server.auth.TestTokenIssuer;
import dev.coordinator.testing.ManualTime;
import dev.coordinator.v1.LeaseServiceGrpc;
import dev.coordinator.v1.Role;
import dev.coordinator.v1.SessionRequest;
import dev.coordinator.v1.SessionResponse;
import java.io.IOException;
import java.net.http.HttpRequest;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Callers with invalid or foreign credentials, over gRPC and HTTP: each receives the reason, and nothing changes. */
final class HostileCallersTest {

    private static final String[] RULES = {
        "jwt: [{issuer: \"" + TestTokenIssuer.NAME + "\", audience: " + TestTokenIssuer.AUDIENCE + ", keys: keys}]",
        "principals:",
        principal("c", "c"),
        "grants: [{to: [\"*\"], may: [check_in], pools: [orders], instances: [\"${name}\"]}]"
    };

    @TempDir
    Path folder;

    private final TestTokenIssuer issuer = new TestTokenIssuer("k1");
    private AccessControlledNode guarded;
    private HttpNode http;

    @BeforeEach
    void start() throws IOException {
        issuer.writeTo(folder.resolve("keys"));
        guarded = new AccessControlledNode(folder, RULES);
        http = new HttpNode(guarded.node);
    }

    @AfterEach
    void stop() {
        guarded.close();
    }

    @Test
    void wrongTokenIsRejected() throws Exception {
        assertUnauthenticated("guessed", "BAD_CREDENTIAL");
    }

    @Test
    void expiredJwtIsRejected() throws Exception {
        assertUnauthenticated(
                issuer.signed(TestTokenIssuer.about("a", ManualTime.START.minusSeconds(3_600))), "CREDENTIAL_EXPIRED");
    }

    @Test
    void jwtWithTheAlgorithmNoneIsRejected() throws Exception {
        assertUnauthenticated(
                TestTokenIssuer.unsigned(TestTokenIssuer.about("a", ManualTime.START.plusSeconds(60))),
                "BAD_CREDENTIAL");
    }

    @Test
    void tokenOfAnotherInstanceIsRejected() throws Exception {
        String ofB = issuer.signed(TestTokenIssuer.about("b", ManualTime.START.plusSeconds(60)));

        Status denied = overGrpc(ofB);

        assertThat(denied.getCode()).isEqualTo(Code.PERMISSION_DENIED_VALUE);
        assertThat(denied.getMessage()).isEqualTo("b may not check_in as \"a\" in pool \"orders\"");
        assertThat(overHttp(ofB)).isEqualTo("403 NOT_PERMITTED");
        assertNothingHasChanged();
    }

    @Test
    void revokedTokenEndsAnOpenStream() throws Exception {
        RecordingStreamObserver<SessionRequest, SessionResponse> observer = RecordingStreamObserver.thatIsRead();
        var up = LeaseServiceGrpc.newStub(guarded.showing("c")).session(observer);
        up.onNext(SessionRequest.newBuilder()
                .setId(1)
                .setCheckIn(checkIn("orders", "c", 11, 1))
                .build());
        assertThat(observer.next().getCheckIn().getRole()).isEqualTo(Role.ROLE_PRIMARY);

        guarded.rules("revoked: [c]", RULES[0], RULES[1], RULES[2], RULES[3]);

        assertThat(observer.error().getCode()).isEqualTo(Code.UNAUTHENTICATED_VALUE);
        assertThat(observer.error().getMessage()).contains("c is revoked");
    }

    private void assertUnauthenticated(String token, String reason) throws IOException, InterruptedException {
        Status rejected = overGrpc(token);

        assertThat(rejected.getCode()).isEqualTo(Code.UNAUTHENTICATED_VALUE);
        assertThat(info(rejected).getReason()).isEqualTo(reason);
        assertThat(overHttp(token)).isEqualTo("401 " + reason);
        assertThat(guarded.audited)
                .as("audited, without the token")
                .hasSize(2)
                .noneSatisfy(entry -> assertThat(entry.toString()).contains(token));
        assertNothingHasChanged();
    }

    private void assertNothingHasChanged() {
        String ofA = issuer.signed(TestTokenIssuer.about("a", ManualTime.START.plusSeconds(60)));

        assertThat(LeaseServiceGrpc.newBlockingStub(guarded.showing(ofA))
                        .checkIn(checkIn("orders", "a", 1, 1).build())
                        .getEpoch())
                .isEqualTo(1);
    }

    private Status overGrpc(String token) {
        return TestNode.statusOf(() -> LeaseServiceGrpc.newBlockingStub(guarded.showing(token))
                .checkIn(checkIn("orders", "a", 1, 1).build()));
    }

    private String overHttp(String token) throws IOException, InterruptedException {
        var response = http.send(http.to("/v1/pools/orders/instances/a:checkIn")
                .header("Authorization", "Bearer " + token)
                .POST(HttpRequest.BodyPublishers.noBody()));
        return response.statusCode() + " " + HttpNode.reason(response);
    }
}
