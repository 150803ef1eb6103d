package dev.coordinator.test;

import static dev.coordinator.testing.Timeouts.PATIENCE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.coordinator.client.Member;
import dev.coordinator.client.Membership;
import dev.coordinator.client.PrimaryTask;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/** The jobs of a scheduler, wrapped by the client, with the real lease rules. */
@Timeout(180)
final class SchedulerJobTest {

    private static final Duration SECOND = Duration.ofSeconds(1);

    @RegisterExtension
    final TestCluster cluster = new TestClusterExtension();

    private final CountDownLatch mayEnd = new CountDownLatch(1);

    @Test
    void aJobRunsOnThePrimaryAndIsSkippedOnAStandby() throws Exception {
        Membership a = join("a");
        Membership b = join("b");
        List<String> runs = new ArrayList<>();

        assertThat(a.runIfPrimary(epoch -> runs.add("a " + epoch))).isTrue();
        assertThat(b.runIfPrimary(epoch -> runs.add("b " + epoch))).isFalse();
        a.primaryOnly(epoch -> runs.add("wrapped a " + epoch)).run();
        b.primaryOnly(epoch -> runs.add("wrapped b " + epoch)).run();

        assertThat(runs).containsExactly("a 1", "wrapped a 1");
    }

    @Test
    void aHandoverWaitsForTheJobAndAdmitsNoOther() throws Exception {
        Membership a = join("a");
        Membership b = join("b");
        Future<Boolean> interrupted = startJob(a, epoch -> mayEnd.await());

        a.release();
        cluster.advance(Duration.ofSeconds(10));
        assertThat(b.isPrimary()).isFalse();
        assertThat(a.runIfPrimary(epoch -> {})).isFalse();

        mayEnd.countDown();
        assertThat(interrupted).succeedsWithin(PATIENCE).isEqualTo(false);
        cluster.advance(SECOND);
        assertThat(b.isPrimary()).isTrue();
    }

    @Test
    void theEndOfTheLeaseInterruptsTheJobButNotTheSchedulersNextOne() {
        Membership a = join("a");
        Future<Boolean> interrupted = startJob(a, epoch -> {
            assertThatThrownBy(mayEnd::await).isInstanceOf(InterruptedException.class);
            Thread.currentThread().interrupt();
        });

        a.release(); // The lease also ends while a handover waits.
        cluster.loseConnection("a");
        cluster.advance(Duration.ofMinutes(4));

        assertThat(interrupted).succeedsWithin(PATIENCE).isEqualTo(false);
    }

    @Test
    void aJobThatFailsDoesNotAffectTheLease() {
        Membership a = join("a");
        Membership b = join("b");
        PrimaryTask failing = epoch -> {
            throw new IOException("disk full");
        };

        assertThatThrownBy(() -> a.runIfPrimary(failing)).hasMessage("disk full");
        a.primaryOnly(failing).run();
        cluster.advance(SECOND);
        assertThat(a.isPrimary()).isTrue();

        a.release();
        cluster.advance(SECOND);
        assertThat(b.isPrimary()).isTrue();
    }

    @Test
    void aJobCanCloseItsMembership() throws Exception {
        Membership a = join("a");
        Membership b = join("b");

        assertThat(a.runIfPrimary(epoch -> a.close())).isTrue();
        cluster.advance(SECOND);

        assertThat(b.isPrimary()).isTrue();
    }

    private Membership join(String name) {
        Membership membership = cluster.client(name).join(Member.of("billing", name));
        cluster.advance(SECOND);
        return membership;
    }

    /** Returns when the job has begun. The result is whether its thread is interrupted after the call. */
    private static Future<Boolean> startJob(Membership membership, PrimaryTask job) {
        CompletableFuture<Boolean> begun = new CompletableFuture<>();
        FutureTask<Boolean> call = new FutureTask<>(() -> {
            membership.runIfPrimary(epoch -> {
                begun.complete(true);
                job.run(epoch);
            });
            return Thread.interrupted();
        });
        new Thread(call).start();
        assertThat(begun).succeedsWithin(PATIENCE);
        return call;
    }
}
