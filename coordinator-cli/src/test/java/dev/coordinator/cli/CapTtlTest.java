package dev.coordinator.cli;

import static org.assertj.core.api.Assertions.assertThat;

import dev.coordinator.command.FakeNode;
import dev.coordinator.v1.CapLeaseTtlRequest;
import dev.coordinator.v1.CapLeaseTtlResponse;
import dev.coordinator.v1.GetPolicyResponse;
import dev.coordinator.v1.PolicyServiceGrpc;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

class CapTtlTest {

    @RegisterExtension
    final GoldenFiles golden = new GoldenFiles();

    private final GetPolicyResponse.Builder policy =
            GetPolicyResponse.newBuilder().setMaxLeaseTtlMs(10_800_000).setRestoreWaitMs(10_800_000);

    private volatile long longestLeaseMillis;

    private final FakeNode node = new FakeNode()
            .answers(PolicyServiceGrpc.getGetPolicyMethod(), request -> policy.build())
            .answers(PolicyServiceGrpc.getCapLeaseTtlMethod(), request -> {
                policy.setMaxLeaseTtlMs(request.getMaxLeaseTtlMs())
                        .setRestoreWaitMs(Math.max(request.getMaxLeaseTtlMs(), longestLeaseMillis));
                return CapLeaseTtlResponse.getDefaultInstance();
            });
    private final CliRunner cli = new CliRunner().at(node);

    @AfterEach
    void stop() {
        node.close();
    }

    @Test
    void aLowerCapNeedsAConfirmationAndARepetitionNeedsNone() {
        golden.check(1, cli.run("cluster", "cap-ttl", "5m"));
        assertThat(node.requests(CapLeaseTtlRequest.class)).isEmpty();

        golden.check(0, cli.typing("cap").run("cluster", "cap-ttl", "5m"));
        golden.check(0, cli.typing("no").run("cluster", "cap-ttl", "5m"));

        assertThat(policy.getMaxLeaseTtlMs()).isEqualTo(300_000);
    }

    @Test
    void aHigherCapWarnsOfTheExistingBackups() {
        policy.setMaxLeaseTtlMs(300_000);

        golden.check(1, cli.run("cluster", "cap-ttl", "6m"));
        assertThat(node.requests(CapLeaseTtlRequest.class)).isEmpty();

        golden.check(0, cli.run("cluster", "cap-ttl", "6m", "--yes"));
        assertThat(policy.getMaxLeaseTtlMs()).isEqualTo(360_000);
    }

    @Test
    void aQuestionAboutALowerCapRaisesNone() {
        cli.typingAfter(() -> policy.setMaxLeaseTtlMs(60_000), "cap");

        assertThat(cli.run("cluster", "cap-ttl", "5m").status()).isEqualTo(1);
        assertThat(node.requests(CapLeaseTtlRequest.class)).isEmpty();
    }

    @Test
    void leasesFromBeforeTheCapAreMentioned() {
        longestLeaseMillis = 3_600_000;

        golden.check(0, cli.run("cluster", "cap-ttl", "5m", "--yes"));
    }

    @Test
    void aCapOutOfRangeIsNotSent() {
        golden.check(2, cli.run("cluster", "cap-ttl", "999ms", "--yes"));
        golden.check(2, cli.run("cluster", "cap-ttl", "3h1s", "--yes"));

        assertThat(node.shown()).isEmpty();
    }
}
