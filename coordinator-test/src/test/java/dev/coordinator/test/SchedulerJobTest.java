package dev.coordinator.test;

import static dev.coordinator.testing.Timeouts.PATIENCE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.coordinator.client.Member;
import dev.coordinator.client.Membership;
import dev.coordinator.client.PrimaryTask;
import dev.coordinator.testing.FullTier;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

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
    @FullTier("waits in real time until another thread blocks")
    void theFirstJobOfASchedulerWaitsUntilTheTestMovesTheTime() throws Exception {
        Membership a = cluster.client("a").join(Member.of("billing", "a"));
        FutureTask<Boolean> call = new FutureTask<>(() -> a.runIfPrimary(epoch -> {}));
        Thread scheduler = new Thread(call);
        scheduler.start();
        long begin = System.nanoTime();
        while (!call.isDone() && scheduler.getState() != Thread.State.TIMED_WAITING) {
            assertThat(Duration.ofNanos(System.nanoTime() - begin)).isLessThan(PATIENCE);
            scheduler.join(1);
        }
        assertThat(a.isPrimary()).isFalse();

        cluster.advance(SECOND);

        assertThat(call).succeedsWithin(PATIENCE).isEqualTo(true);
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

    @Test
    void aShutdownInterruptsALongJobAndReleasesTheLeaseAfterItsCleanup() throws Exception {
        Membership a = join("a");
        Membership b = join("b");

        assertThat(a.runIfPrimary(epoch -> {
                    a.close();
                    cluster.advance(Duration.ofSeconds(9));
                    assertThat(Thread.interrupted()).isFalse();
                    cluster.advance(SECOND);
                    assertThat(Thread.interrupted()).isTrue();
                    cluster.advance(Duration.ofSeconds(4));
                    assertThat(a.isPrimary()).isTrue();
                }))
                .isTrue();
        cluster.advance(SECOND);

        assertThat(b.isPrimary()).isTrue();
    }

    @Test
    void aShutdownDoesNotReleaseTheLeaseOfAJobThatIgnoresTheInterrupt() throws Exception {
        Membership a = join("a");
        Membership b = join("b");

        assertThat(a.runIfPrimary(epoch -> {
                    a.close();
                    cluster.advance(Duration.ofSeconds(16));
                    assertThat(List.of(a, b)).noneMatch(Membership::isPrimary);
                    assertThatThrownBy(a.primaryOnly(inner -> {})::run).hasMessageContaining("its lease has ended");
                }))
                .isTrue();
    }

    /** The wrapper of another pool catches the exception, so the outer job returns without having seen the interrupt. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void theLeaseExpiresIfAnInterruptedJobThrows(boolean isInJobOfAnotherPool) {
        Membership a = join("a");
        Membership reports = cluster.client("a").join(Member.of("reports", "a"));
        Membership b = join("b");
        PrimaryTask waitsForChild = epoch -> {
            a.close();
            cluster.advance(Duration.ofSeconds(10));
            mayEnd.await();
        };

        a.primaryOnly(
                        isInJobOfAnotherPool
                                ? epoch -> reports.primaryOnly(waitsForChild).run()
                                : waitsForChild)
                .run();

        cluster.advance(Duration.ofMinutes(1));
        assertThat(List.of(a, b)).noneMatch(Membership::isPrimary);
        cluster.advance(Duration.ofMinutes(2));
        assertThat(b.isPrimary()).isTrue();
    }

    @Test
    void aCancelledStopAdmitsInnerCallsAgain() throws Exception {
        Membership a = join("a");
        join("b");
        List<Boolean> admitted = new ArrayList<>();

        a.runIfPrimary(epoch -> {
            assertThatThrownBy(() -> cluster.makePrimary("b")).hasMessageContaining("DRAIN_CALLED_OFF");
            admitted.add(a.runIfPrimary(inner -> {}));
        });

        assertThat(admitted).containsExactly(true);
    }

    static Stream<String> sharedCasePasses() throws IOException {
        return Files.readAllLines(Path.of("..", "clients", "conformance", "guarded-jobs.txt")).stream()
                .skip(1);
    }

    @ParameterizedTest
    @MethodSource
    void sharedCasePasses(String line) throws Exception {
        Iterator<String> steps =
                List.of(line.substring(line.indexOf(": ") + 2).split(" ", -1)).iterator();
        String first = steps.next();
        if (first.equals("deny")) {
            join("b");
        }
        Membership a = cluster.client("a").join(Member.of("billing", "a"));
        if (first.equals("silence")) {
            cluster.loseConnection("a");
            cluster.advance(Duration.ofSeconds(10));
        }
        perform(a, steps);
    }

    private void perform(Membership a, Iterator<String> steps) throws Exception {
        while (steps.hasNext()) {
            String step = steps.next();
            switch (step) {
                case "begin" ->
                    assertThat(a.runIfPrimary(epoch -> perform(a, steps))).isTrue();
                case "end" -> {
                    return;
                }
                case "runs", "skipped" ->
                    assertThat(a.runIfPrimary(epoch -> {})).isEqualTo(step.equals("runs"));
                case "skipped-elsewhere" -> {
                    FutureTask<Boolean> call = new FutureTask<>(() -> a.runIfPrimary(epoch -> {}));
                    new Thread(call).start();
                    assertThat(call).succeedsWithin(PATIENCE).isEqualTo(false);
                }
                case "role", "no-role" -> assertThat(a.waitForRole()).isEqualTo(step.equals("role"));
                case "handover" -> a.unelectable("disk full");
                case "close" -> a.close();
                case "expire" -> {
                    cluster.loseConnection("a");
                    cluster.advance(Duration.ofSeconds(200));
                    assertThat(Thread.interrupted()).isTrue();
                }
                default -> throw new IllegalArgumentException(step);
            }
            cluster.advance(SECOND);
        }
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
