package dev.coordinator.system.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.coordinator.client.Coordinator;
import dev.coordinator.client.Endpoint;
import dev.coordinator.client.Member;
import dev.coordinator.client.Membership;
import dev.coordinator.client.token.ClientToken;
import dev.coordinator.server.tls.TestAuthority;
import dev.coordinator.system.harness.ClusterSpec;
import dev.coordinator.system.harness.NodeCluster;
import dev.coordinator.v1.Change;
import dev.coordinator.v1.ClusterServiceGrpc;
import dev.coordinator.v1.GetHistoryRequest;
import dev.coordinator.v1.GetMetricsRequest;
import dev.coordinator.v1.PauseRequest;
import dev.coordinator.v1.PoolOperationsServiceGrpc;
import dev.coordinator.v1.PoolServiceGrpc;
import io.grpc.ClientInterceptors;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.time.Duration;
import java.util.HexFormat;
import java.util.List;
import java.util.OptionalLong;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Access control in a cluster of three real server processes, with real clients. */
final class AccessIT {

    private static final Duration PATIENCE = Duration.ofSeconds(60);
    private static final String GRANTS = """
            grants:
              - {to: [anyone], may: [read], pools: ["*"]}
              - {to: ["app-*"], may: [check_in], pools: ["pool-*"], instances: ["${name}"]}
              - {to: [ops], may: [administer], pools: ["*"]}
            """;

    @TempDir
    static Path folder;

    private static NodeCluster nodes;

    @BeforeAll
    static void start() throws Exception {
        nodes = ClusterSpec.nodes(3)
                .withTls(new TestAuthority("An authority"))
                .withAccessRules(rules("first"))
                .start(folder);
    }

    @BeforeEach
    void startMissingNodesWithTheFirstToken() throws Exception {
        nodes.rules(rules("first"));
        nodes.startMissing();
        await().atMost(PATIENCE).until(() -> allKnow("first") && noneKnows("second"));
    }

    @AfterAll
    static void stop() throws Exception {
        nodes.stop();
    }

    private static String rules(String... tokens) throws Exception {
        StringBuilder rules = new StringBuilder("principals:\n  - name: app-1\n    tokens:\n");
        for (String token : tokens) {
            rules.append("      - hash: ").append(hash(token)).append('\n');
        }
        return rules.append("  - {name: ops, tokens: [{hash: \"")
                .append(hash("ops"))
                .append("\"}]}\n")
                .append(GRANTS)
                .toString();
    }

    private static String hash(String token) throws Exception {
        byte[] digest = MessageDigest.getInstance("SHA-256").digest(token.getBytes(StandardCharsets.UTF_8));
        return "sha256:" + HexFormat.of().formatHex(digest);
    }

    @Test
    void primaryKeepsItsLeaseThroughTokenRotationAndALeaderCrash() throws Exception {
        Path token = Files.writeString(folder.resolve("app.token"), "first\n");
        try (Coordinator client = client(ClientToken.inFile(token));
                Membership membership = client.join(Member.of("pool-1", "app-1"))) {
            await().atMost(PATIENCE).until(membership::isPrimary);
            OptionalLong epoch = membership.fencingToken();

            nodes.rules(rules("first", "second"));
            await().atMost(PATIENCE).until(() -> allKnow("second"));
            Files.writeString(token, "second\n");
            nodes.rules(rules("second"));
            await().atMost(PATIENCE).until(() -> noneKnows("first"));
            int leader = nodes.awaitLeader();
            nodes.kill(leader);
            nodes.awaitLeader();

            assertThat(membership.isPrimary()).isTrue();
            assertThat(membership.fencingToken()).isEqualTo(epoch);
        }
    }

    @Test
    void instanceWithAForeignTokenNeverBecomesPrimary() throws Exception {
        try (Coordinator client = client(ClientToken.from(() -> "first"));
                Membership other = client.join(Member.of("pool-2", "app-2"));
                Membership own = client.join(Member.of("pool-2", "app-1"))) {
            await().atMost(PATIENCE).until(own::isPrimary);
            await().atMost(PATIENCE).until(() -> other.status().toString().contains("PERMISSION_DENIED"));

            assertThat(other.isPrimary()).isFalse();
            assertThat(other.status().toString()).contains("NOT_PERMITTED");
        }
    }

    @Test
    void followerForwardsTheRequesterToTheLeaderAndAuditsIt() throws Exception {
        nodes.settingsAs("ops", "pool-3", 1_000, 10_000);
        int follower = (nodes.awaitLeader() + 1) % 3;

        PoolOperationsServiceGrpc.newBlockingStub(ClientInterceptors.intercept(
                        nodes.channel(follower), ClientToken.from(() -> "ops").interceptor()))
                .pause(PauseRequest.newBuilder()
                        .setPool("pool-3")
                        .setRequestedBy("another operator")
                        .build());

        List<Change> history = PoolServiceGrpc.newBlockingStub(nodes.channel(follower))
                .getHistory(GetHistoryRequest.newBuilder()
                        .setPool("pool-3")
                        .setNewestFirst(true)
                        .build())
                .getChangesList();
        assertThat(history.get(0).getActor()).isEqualTo("ops from 127.0.0.1 for another operator");
        Path trail = folder.resolve("n" + follower + ".audit");
        await().atMost(PATIENCE)
                .untilAsserted(() -> assertThat(Files.readString(trail))
                        .contains(
                                "event=operation principal=ops credential=token from=\"127.0.0.1\" edge=grpc call=Pause"
                                        + " verb=operate pool=\"pool-3\" outcome=OK"));
        assertThat(Files.readString(trail)).doesNotContain("Bearer");
    }

    @Test
    void invalidFileKeepsThePreviousRulesAndIsReported() throws Exception {
        nodes.rules("principles: []");

        await().atMost(PATIENCE)
                .until(() -> nodes.status(0)
                        .filter(status -> status.getAccess().getReloadFailedMs() > 0)
                        .isPresent());
        assertThat(nodes.node(0).awaitStatus().getAccess().getReloadFailure())
                .contains("access.yaml:1:1: principles: unknown key; did you mean principals?");
        assertThat(allKnow("first")).isTrue();
        assertThat(ClusterServiceGrpc.newBlockingStub(nodes.channel(0))
                        .getMetrics(GetMetricsRequest.getDefaultInstance())
                        .getText())
                .contains("coordinator_access_failing 1.0");
    }

    private Coordinator client(ClientToken token) throws IOException {
        return Coordinator.to(Endpoint.parseAll(nodes.endpoints()))
                .tls(nodes.tls())
                .token(token)
                .connect();
    }

    private boolean allKnow(String token) {
        return IntStream.range(0, 3).allMatch(node -> knows(node, token));
    }

    private boolean noneKnows(String token) {
        return IntStream.range(0, 3).noneMatch(node -> knows(node, token));
    }

    /** The response shows whether the node knows the token, although the token has no permission to read. */
    private boolean knows(int node, String token) {
        try {
            PoolServiceGrpc.newBlockingStub(ClientInterceptors.intercept(
                            nodes.channel(node), ClientToken.from(() -> token).interceptor()))
                    .getHistory(GetHistoryRequest.newBuilder().setPool("pool-1").build());
            return true;
        } catch (StatusRuntimeException refused) {
            return refused.getStatus().getCode() == Status.Code.PERMISSION_DENIED;
        }
    }
}
