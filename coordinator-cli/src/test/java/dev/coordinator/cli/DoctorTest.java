package dev.coordinator.cli;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import dev.coordinator.cli.CliRunner.Result;
import dev.coordinator.cli.doctor.DoctorCommand;
import dev.coordinator.command.FakeNode;
import dev.coordinator.testing.ManualTime;
import dev.coordinator.v1.ClusterServiceGrpc;
import dev.coordinator.v1.Consistency;
import dev.coordinator.v1.Finding;
import dev.coordinator.v1.Host;
import dev.coordinator.v1.Instance;
import dev.coordinator.v1.ListHostsResponse;
import dev.coordinator.v1.ListInstancesResponse;
import dev.coordinator.v1.ListPoolsRequest;
import dev.coordinator.v1.ListPoolsResponse;
import dev.coordinator.v1.Node;
import dev.coordinator.v1.NodeRole;
import dev.coordinator.v1.OverviewServiceGrpc;
import dev.coordinator.v1.Pool;
import dev.coordinator.v1.PoolServiceGrpc;
import dev.coordinator.v1.Severity;
import dev.coordinator.v1.StatusResponse;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** The command as a whole; the single checks are in {@code DoctorChecksTest}. */
class DoctorTest {

    @RegisterExtension
    final GoldenFiles golden = new GoldenFiles();

    private final FakeNode node = new FakeNode();
    private final String dead = FakeNode.nowhere();
    private final ManualTime time = new ManualTime().skippingSleeps();
    private final CliRunner cli = new CliRunner().at(node).withTime(time);

    @AfterEach
    void stop() {
        node.close();
    }

    @Test
    void warningsAloneEndWithZero() {
        answer("n1");

        Result result = cli.run("doctor", "--observe", "1ms", "-o", "json");

        assertThat(result.status()).isZero();
        assertThat(result.out())
                .contains("\"problems\": \"0\"", "\"level\": \"warning\"")
                .doesNotContain("\"problem\"");
        assertThat(result.err()).isEmpty();
    }

    @Test
    void aProblemEndsWithOneAndTheWorstComesFirst() {
        answer("n1");
        node.answers(
                PoolServiceGrpc.getListPoolsMethod(),
                question ->
                        ListPoolsResponse.newBuilder().addPools(Samples.VACANT).build());

        Result result = cli.run("doctor", "--observe", "1ms", "-o", "json");

        assertThat(result.status()).isEqualTo(1);
        assertThat(result.out().replaceAll("\\s+", " "))
                .startsWith("{ \"problems\": \"1\", \"warnings\": \"")
                .contains("\"findings\": [{ \"level\": \"problem\", \"check\": \"primary\", \"where\": \"pool"
                        + " billing\",");
    }

    @Test
    void aHostWithOnlyLostInstancesIsNamedIfAPoolNeedsAttention() {
        answer("n1");
        node.answers(PoolServiceGrpc.getListPoolsMethod(), question -> ListPoolsResponse.getDefaultInstance());
        node.answers(
                OverviewServiceGrpc.getListHostsMethod(),
                question -> ListHostsResponse.newBuilder()
                        .addHosts(Host.newBuilder().setName("dead").setLost(2))
                        .addHosts(Host.newBuilder().setName("alive").setLost(1).setLive(1))
                        .addHosts(Host.newBuilder()
                                .setName("crashing")
                                .setLost(143)
                                .setReportsCrashes(true))
                        .addHosts(Host.newBuilder().setName("retired").setInstances(1))
                        .build());
        assertThat(cli.run("doctor", "--observe", "1ms").out()).doesNotContain("host dead");

        node.answers(
                PoolServiceGrpc.getListPoolsMethod(),
                question ->
                        ListPoolsResponse.newBuilder().addPools(Samples.VACANT).build());

        assertThat(cli.run("doctor", "--observe", "1ms").out())
                .contains("warning  host dead: is down")
                .doesNotContain("host alive", "host crashing", "host retired");
    }

    @Test
    void aProblemIsFoundBehindMorePoolsWithWarningsThanTheReportLists() {
        answer("n1");
        Pool warned = Pool.newBuilder()
                .setName("a")
                .addFindings(Finding.newBuilder().setCheck("successor").setSeverity(Severity.SEVERITY_WARNING))
                .build();
        node.answers(
                PoolServiceGrpc.getListPoolsMethod(),
                question -> question.getPageToken().isEmpty() && question.getPageSize() > 1
                        ? ListPoolsResponse.newBuilder()
                                .addAllPools(Collections.nCopies(DoctorCommand.MAX_LISTED_POOLS + 2, warned))
                                .setNextPageToken("a")
                                .build()
                        : ListPoolsResponse.newBuilder()
                                .addPools(Samples.VACANT)
                                .build());

        Result result = cli.run("doctor", "--observe", "1ms");

        assertThat(result.status()).isEqualTo(1);
        assertThat(result.out())
                .contains("problem  pool billing", "so 2 of them are not listed")
                .doesNotContain("ok       pools");
    }

    @Test
    void withoutAQuorumPoolsAreReadStaleAndTheStatusIsFour() {
        answer("");

        assertThat(cli.run("doctor", "--observe", "1ms").status()).isEqualTo(4);
        assertThat(node.requests(ListPoolsRequest.class))
                .isNotEmpty()
                .allMatch(question -> question.getConsistency() == Consistency.CONSISTENCY_STALE);
    }

    @Test
    void whenNoNodeRespondsTheEndpointsAreListedWithRemedies() {
        golden.check(4, cli.with("COORDCTL_ENDPOINTS", dead).run("doctor"));
    }

    @Test
    void aRefusedTokenIsNotTakenForADeadCluster() {
        node.refuses(
                ClusterServiceGrpc.getStatusMethod(),
                io.grpc.Status.UNAUTHENTICATED
                        .withDescription("the token is unknown")
                        .asRuntimeException());

        golden.check(4, cli.run("doctor"));
    }

    @Test
    void theObservationIsLimitedToFiveMinutes() {
        golden.check(2, cli.run("doctor", "--observe", "6m"));
    }

    /** An idle cluster applies only the reads of doctor, and each advances cluster time by at most two seconds. */
    @Test
    void theClockOfAnIdleClusterIsNotReportedAsSlow() {
        answer("n1");
        AtomicLong applied = new AtomicLong(time.nanoTime() / 1_000_000);
        node.answers(PoolServiceGrpc.getListPoolsMethod(), question -> {
            long gap = time.nanoTime() / 1_000_000 - applied.get();
            applied.addAndGet(Math.min(gap, 2_000));
            return ListPoolsResponse.newBuilder().addPools(Samples.HELD).build();
        });
        node.answers(
                ClusterServiceGrpc.getStatusMethod(),
                question ->
                        status("n1").toBuilder().setClusterTimeMs(applied.get()).build());

        Result result = cli.run("doctor", "--observe", "3s", "-o", "json");

        assertThat(findings(result, "clock-rate"))
                .extracting(finding -> finding.get("level").getAsString())
                .containsOnly("ok");
        // One for the pools, two at the start, and one a second.
        assertThat(node.requests(ListPoolsRequest.class)).hasSize(6);
    }

    private void answer(String leader) {
        node.answers(ClusterServiceGrpc.getStatusMethod(), question -> status(leader));
        node.answers(
                PoolServiceGrpc.getListPoolsMethod(),
                question ->
                        ListPoolsResponse.newBuilder().addPools(Samples.HELD).build());
        node.answers(
                PoolServiceGrpc.getListInstancesMethod(),
                question -> ListInstancesResponse.newBuilder()
                        .addInstances(Instance.newBuilder().setInstanceId("app-1"))
                        .build());
    }

    private StatusResponse status(String leader) {
        return StatusResponse.newBuilder()
                .setNewestRulesVersion(10)
                .setClusterId("prod")
                .setNodeId("n1")
                .setRole(leader.isEmpty() ? NodeRole.NODE_ROLE_CANDIDATE : NodeRole.NODE_ROLE_LEADER)
                .setTerm(7)
                .setLeaderId(leader)
                .setClusterTimeMs(time.nanoTime() / 1_000_000)
                .setVersion("1.2.3")
                .addNodes(Node.newBuilder().setNodeId("n1").setApiAddress(node.address()))
                .build();
    }

    private static List<JsonObject> findings(Result result, String check) {
        return JsonParser.parseString(result.out()).getAsJsonObject().getAsJsonArray("findings").asList().stream()
                .map(JsonElement::getAsJsonObject)
                .filter(finding -> finding.get("check").getAsString().equals(check))
                .toList();
    }
}
