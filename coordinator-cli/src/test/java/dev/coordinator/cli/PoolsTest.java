package dev.coordinator.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import dev.coordinator.cli.CliRunner.Result;
import dev.coordinator.command.FakeNode;
import dev.coordinator.v1.Consistency;
import dev.coordinator.v1.ListPoolsRequest;
import dev.coordinator.v1.ListPoolsResponse;
import dev.coordinator.v1.Pool;
import dev.coordinator.v1.PoolServiceGrpc;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

class PoolsTest {

    @RegisterExtension
    final GoldenFiles golden = new GoldenFiles();

    private final FakeNode node = new FakeNode();
    private final CliRunner cli = new CliRunner().at(node);

    @AfterEach
    void stop() {
        node.close();
    }

    @Test
    void poolsAreListedInAnAlignedTable() {
        answer(Samples.VACANT, Samples.HELD);

        golden.check(0, cli.run("pools"));
    }

    @Test
    void aUnixDomainSocketIsAnEndpoint(@TempDir Path folder) {
        try (FakeNode there = new FakeNode(folder.resolve("api.sock"))) {
            there.answers(
                    PoolServiceGrpc.getListPoolsMethod(),
                    request -> ListPoolsResponse.newBuilder()
                            .addPools(Samples.VACANT)
                            .build());

            assertThat(new CliRunner().at(there).run("pools").out()).contains("billing");
        }
    }

    @Test
    void aWideTableHasMoreColumns() {
        answer(Samples.HELD);

        golden.check(0, cli.run("pools", "-o", "wide"));
    }

    @Test
    void longNamesAreShortenedOnANarrowTerminal() {
        answer(Samples.HELD.toBuilder()
                .setName("a-pool-with-a-name-that-goes-on-for-longer-than-anyone-would-like")
                .build());

        golden.check(0, cli.withTerminal(70, false).run("pools"));
    }

    @Test
    void coloursAreForTerminalsOnly() {
        answer(Samples.VACANT);

        assertThat(cli.run("pools").out()).doesNotContain("\u001b");
        assertThat(cli.withTerminal(80, false).run("pools").out()).doesNotContain("\u001b");
        golden.check(0, cli.withTerminal(80, true).run("pools"));
    }

    @Test
    void poolsWithFindingsComeFirst() {
        answer(
                Samples.HELD,
                Samples.HELD.toBuilder()
                        .setName("paused")
                        .addFindings(Samples.PAUSED)
                        .build(),
                Samples.HELD.toBuilder()
                        .setName("single")
                        .setSuccessors(0)
                        .addFindings(Samples.NO_SUCCESSOR)
                        .addFindings(Samples.PAUSED)
                        .build());

        golden.check(0, cli.run("pools"));
    }

    @Test
    void allPagesAreReadAndJsonIsOneObject() {
        node.answers(
                PoolServiceGrpc.getListPoolsMethod(),
                question -> question.getPageToken().isEmpty()
                        ? ListPoolsResponse.newBuilder()
                                .addPools(Pool.newBuilder().setName("a"))
                                .setNextPageToken("more")
                                .setLogIndex(5)
                                .build()
                        : ListPoolsResponse.newBuilder()
                                .addPools(Pool.newBuilder().setName("b"))
                                .setLogIndex(6)
                                .build());

        Result result = cli.run("pools", "-o", "json", "--prefix", "x", "--stale");

        assertThat(result.status()).isZero();
        assertThat(result.out().replaceAll("\\s", ""))
                .startsWith("{\"pools\":[{\"name\":\"a\",\"state\":\"POOL_STATE_UNSPECIFIED\",\"designated\":\"\",")
                .contains("{\"name\":\"b\",")
                .endsWith("],\"nextPageToken\":\"\",\"logIndex\":\"6\",\"instances\":[]}");
        assertThat(node.requests(ListPoolsRequest.class))
                .extracting(ListPoolsRequest::getPageToken, ListPoolsRequest::getPrefix)
                .containsExactly(tuple("", "x"), tuple("more", "x"));
        assertThat(node.requests(ListPoolsRequest.class))
                .extracting(ListPoolsRequest::getConsistency)
                .containsOnly(Consistency.CONSISTENCY_STALE);
    }

    @Test
    void theLimitIsSharedByAllPages() {
        node.answers(PoolServiceGrpc.getListPoolsMethod(), question -> {
            ListPoolsResponse.Builder page = ListPoolsResponse.newBuilder().setNextPageToken("more");
            IntStream.range(0, question.getPageSize())
                    .forEach(index -> page.addPools(Pool.newBuilder().setName("p")));
            return page.build();
        });

        Result result = cli.run("pools", "--limit", "1001");

        assertThat(result.out().lines()).hasSize(1002);
        assertThat(result.err()).contains("1001", "--limit");
        assertThat(node.requests(ListPoolsRequest.class))
                .extracting(ListPoolsRequest::getPageSize)
                .containsExactly(1000, 1);
    }

    @Test
    void anEmptyClusterHasNoPools() {
        answer();

        golden.check(0, cli.run("pools"));
    }

    private void answer(Pool... pools) {
        node.answers(
                PoolServiceGrpc.getListPoolsMethod(),
                question -> ListPoolsResponse.newBuilder()
                        .addAllPools(List.of(pools))
                        .build());
    }
}
