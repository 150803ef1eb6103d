package dev.coordinator.cli;

import static org.assertj.core.api.Assertions.assertThat;

import dev.coordinator.cli.CliRunner.Result;
import dev.coordinator.command.FakeNode;
import dev.coordinator.v1.Instance;
import dev.coordinator.v1.ListInstancesRequest;
import dev.coordinator.v1.ListInstancesResponse;
import dev.coordinator.v1.ListPoolsRequest;
import dev.coordinator.v1.ListPoolsResponse;
import dev.coordinator.v1.Pool;
import dev.coordinator.v1.PoolServiceGrpc;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

class CompletionTest {

    @RegisterExtension
    final GoldenFiles golden = new GoldenFiles();

    private final FakeNode node = new FakeNode();
    private final CliRunner cli = new CliRunner().at(node);

    CompletionTest() {
        node.answers(PoolServiceGrpc.getListPoolsMethod(), question -> {
            ListPoolsResponse.Builder pools = ListPoolsResponse.newBuilder();
            Stream.of("orders", "orders:eu", "payments")
                    .filter(name -> name.startsWith(question.getPrefix()))
                    .forEach(name -> pools.addPools(Pool.newBuilder().setName(name)));
            return pools.build();
        });
        node.answers(
                PoolServiceGrpc.getListInstancesMethod(),
                question -> ListInstancesResponse.newBuilder()
                        .addInstances(Instance.newBuilder().setInstanceId(question.getPool() + "-1"))
                        .addInstances(Instance.newBuilder().setInstanceId("other"))
                        .build());
    }

    @AfterEach
    void stop() {
        node.close();
    }

    @Test
    void visibleCommandsAreCompletedByPrefix() {
        assertThat(words("po")).containsExactly("pools", "pool");
        assertThat(words("")).contains("status", "doctor", "help").doesNotContain("complete");
        assertThat(words("backup", "")).containsExactly("save", "verify", "restore");
        assertThat(words("help", "ba")).containsExactly("backup");
        assertThat(words("help", "backup", "")).containsExactly("save", "verify", "restore");
        assertThat(cli.run("complete", "--", "sta").out()).startsWith("status\t");
    }

    @Test
    void optionsOfTheCommandAreCompleted() {
        assertThat(words("pool", "set", "--l")).containsExactly("--lease-ttl");
        assertThat(words("pool", "set", "orders", "--e")).containsExactly("--endpoints");
        assertThat(words("status", "--lease")).isEmpty();
        assertThat(words("history", "-")).contains("-n", "--since", "--help").doesNotContain("-h");
    }

    @Test
    void valuesOfAnOptionAreCompleted() {
        assertThat(words("pools", "-o", "")).containsExactly("table", "wide", "json");
        assertThat(words("-o", "j")).containsExactly("json");
        assertThat(words("pools", "--output=w")).containsExactly("--output=wide");
        assertThat(words("completion", "")).containsExactly("bash", "zsh", "fish");
        assertThat(words("backup", "save", "")).isEmpty();
    }

    @Test
    void namesOfPoolsAndInstancesComeFromTheCluster() {
        assertThat(words("history", "or")).containsExactly("orders", "orders:eu");
        assertThat(words("pool", "p")).containsExactly("payments");
        assertThat(words("pool", "")).contains("set", "delete", "payments");
        assertThat(words("cordon", "orders", "")).containsExactly("orders-1", "other");
        assertThat(words("switchover", "--timeout", "1s", "orders", "--to", "ot"))
                .containsExactly("other");
        assertThat(words("switchover", "orders", "--to=ot")).containsExactly("--to=other");
        assertThat(words("run", "--pool", "pay")).containsExactly("payments");
        assertThat(words("run", "--pool", "payments", "--id", "pa")).containsExactly("payments-1");
        assertThat(words("run", "--", "or")).isEmpty();
        assertThat(node.requests(ListInstancesRequest.class))
                .extracting(question -> question.getPool())
                .contains("orders", "payments");
    }

    @Test
    void namesComeFromTheClusterOfTheCommandLine() {
        cli.with("COORDCTL_ENDPOINTS", FakeNode.nowhere());

        assertThat(words("--endpoints", node.address(), "pool", "p")).containsExactly("payments");
        assertThat(words("--endpoints=" + node.address(), "history", "p")).containsExactly("payments");
        assertThat(node.requests(ListPoolsRequest.class)).hasSize(2);
        assertThat(cli.run("complete", "--", "pool", "p"))
                .extracting(Result::status, Result::out, Result::err)
                .containsExactly(0, "", "");
    }

    @Test
    void completionGivesUpAfterHalfASecond() {
        node.neverAnswers(PoolServiceGrpc.getListPoolsMethod(), cli.time());

        assertThat(words("history", "or")).isEmpty();
        assertThat(node.timeouts()).containsExactly(Duration.ofMillis(500));
    }

    @Test
    void everyShellHasACompletionScript() {
        for (String shell : List.of("bash", "zsh", "fish")) {
            Result result = cli.run("completion", shell);
            assertThat(result.out()).contains(" complete -- ");
            golden.check(0, result);
        }
        golden.check(2, cli.run("completion", "tcsh"));
    }

    private List<String> words(String... line) {
        String[] words =
                Stream.concat(Stream.of("complete", "--"), Stream.of(line)).toArray(String[]::new);
        return cli.run(words)
                .out()
                .lines()
                .map(each -> each.replaceAll("\t.*", ""))
                .toList();
    }
}
