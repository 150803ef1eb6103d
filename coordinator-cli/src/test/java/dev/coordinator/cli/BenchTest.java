package dev.coordinator.cli;

import static org.assertj.core.api.Assertions.assertThat;

import dev.coordinator.command.FakeNode;
import dev.coordinator.v1.DeletePoolRequest;
import dev.coordinator.v1.DeletePoolResponse;
import dev.coordinator.v1.ListPoolsResponse;
import dev.coordinator.v1.Pool;
import dev.coordinator.v1.PoolOperationsServiceGrpc;
import dev.coordinator.v1.PoolServiceGrpc;
import dev.coordinator.v1.PoolState;
import io.grpc.Status;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArraySet;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

class BenchTest {

    @RegisterExtension
    final GoldenFiles golden = new GoldenFiles();

    private final Set<String> pools = new CopyOnWriteArraySet<>();
    private final FakeNode node = new FakeNode();
    private final CliRunner cli = new CliRunner().at(node);

    BenchTest() {
        node.answers(PoolServiceGrpc.getListPoolsMethod(), question -> {
            ListPoolsResponse.Builder page = ListPoolsResponse.newBuilder();
            pools.stream()
                    .filter(name -> name.startsWith(question.getPrefix()))
                    .forEach(name -> page.addPools(Pool.newBuilder()
                            .setName(name)
                            .setState(
                                    name.endsWith("deleted")
                                            ? PoolState.POOL_STATE_DELETED
                                            : PoolState.POOL_STATE_HELD)));
            return page.build();
        });
        node.answers(PoolOperationsServiceGrpc.getDeletePoolMethod(), question -> {
            pools.remove(question.getPool());
            return DeletePoolResponse.getDefaultInstance();
        });
    }

    @AfterEach
    void stop() {
        node.close();
    }

    @Test
    void aClusterWithForeignPoolsIsRefused() {
        pools.addAll(List.of("coordctl-bench:1:1", "orders"));

        for (String bench : List.of("check-ins", "registration", "failover", "watchers")) {
            golden.check(5, cli.run("bench", bench));
        }
        assertThat(pools).contains("orders");
    }

    @Test
    void cleanDeletesThePoolsOfBenchmarksAndNoOthers() {
        pools.addAll(
                List.of("coordctl-bench:1:1", "coordctl-bench:2:1", "coordctl-bench:2:deleted", "coordctl", "orders"));

        golden.check(0, cli.run("bench", "clean"));

        assertThat(pools).containsExactlyInAnyOrder("coordctl-bench:2:deleted", "coordctl", "orders");
        assertThat(node.requests(DeletePoolRequest.class))
                .allSatisfy(request -> assertThat(request.getRequestedBy()).isEqualTo("alice@laptop"));
    }

    @Test
    void cleanReportsPoolsThatCannotBeDeleted() {
        pools.add("coordctl-bench:1:1");
        node.answers(
                PoolOperationsServiceGrpc.getDeletePoolMethod(), question -> DeletePoolResponse.getDefaultInstance());

        golden.check(1, cli.run("bench", "clean"));
    }

    @Test
    void cleanRepeatsADeletionThatFailed() {
        pools.add("coordctl-bench:1:1");
        node.answers(PoolOperationsServiceGrpc.getDeletePoolMethod(), request -> {
            if (node.requests(DeletePoolRequest.class).size() == 1) {
                throw Status.UNAVAILABLE.asRuntimeException();
            }
            pools.remove(request.getPool());
            return DeletePoolResponse.getDefaultInstance();
        });

        assertThat(cli.run("bench", "clean").status()).isZero();
        assertThat(pools).isEmpty();
    }

    @Test
    void cleanReportsAMissingPermission() {
        pools.add("coordctl-bench:1:1");
        node.refuses(
                PoolOperationsServiceGrpc.getDeletePoolMethod(),
                Status.PERMISSION_DENIED
                        .withDescription("alice may not delete pools")
                        .asRuntimeException());

        golden.check(1, cli.run("bench", "clean"));
        assertThat(node.requests(DeletePoolRequest.class)).hasSize(1);
    }

    @Test
    void optionsBeyondTheirLimitsAreRejected() {
        Stream.of(
                        "check-ins --in-flight 0",
                        "check-ins --pools 2 --in-flight 7",
                        "check-ins --pools 500000 --instances 9",
                        "check-ins --duration 2h",
                        "check-ins --rate -1",
                        "check-ins --by http",
                        "check-ins --http localhost:7402",
                        "check-ins --by http --http unix:/x",
                        "failover --moves 0",
                        "watchers --watchers 100000")
                .forEach(options -> golden.check(2, cli.run(("bench " + options).split(" "))));

        assertThat(node.requests(Object.class)).isEmpty();
    }
}
