package dev.coordinator.test;

import static java.time.Duration.ofHours;
import static java.time.Duration.ofMillis;
import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import dev.coordinator.client.JobRun;
import dev.coordinator.client.Member;
import dev.coordinator.client.Membership;
import dev.coordinator.client.Schedule;
import dev.coordinator.client.ScheduledJob;
import dev.coordinator.client.internal.job.GuardedRun;
import dev.coordinator.client.internal.job.JobScheduler;
import dev.coordinator.lease.Operation;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** No move and no shutdown aborts a job, and only a clean end releases the lease. */
final class JobMoveTest {

    @RegisterExtension
    final TestCluster cluster = new TestClusterExtension();

    private final Membership a = cluster.client("a").join(Member.of("billing", "a"));
    private final Membership b = cluster.client("b").join(Member.of("billing", "b"));
    private final List<String> events = new CopyOnWriteArrayList<>();
    private final AtomicInteger ticks = new AtomicInteger();

    @Test
    void anIdlePrimaryHandsOverAtOnce() {
        a.schedule("report", ofHours(1), lasting(ofMillis(1)));
        cluster.advance(ofSeconds(1));

        switchOver();
        cluster.advance(ofMillis(20));

        assertThat(b.isPrimary()).isTrue();
    }

    @Test
    void otherJobsAndTheWorkContinueWhileAMoveWaitsForARun() {
        a.schedule("report", ofHours(1), lasting(ofSeconds(30)));
        a.schedule("tick", ofSeconds(1), ticks::incrementAndGet);
        a.whilePrimary(_ -> work());
        cluster.advance(ofSeconds(1));

        switchOver();
        cluster.advance(ofSeconds(28));
        assertThat(events).containsExactly("work");
        assertThat(ticks).hasValueGreaterThan(13);

        cluster.advance(ofSeconds(2));
        assertThat(events).containsExactly("work", "finished", "work stopped");
        assertThat(b.isPrimary()).isTrue();
        assertThat(cluster.checkpoints("billing").get("job/report")).contains("\"result\":\"ok\"");
    }

    @Test
    void onlyTheRunsThatAMoveWaitsForAreAskedToEnd() {
        a.schedule("report", ofHours(1), () -> {
            cluster.sleep(ofSeconds(10));
            events.add("report: " + a.stopReason(JobRun.current().epoch()));
        });
        a.schedule(
                "tick",
                "* * * * * *",
                () -> a.stopReason(JobRun.current().epoch()).ifPresent(_ -> ticks.incrementAndGet()));
        a.whilePrimary(epoch -> {
            cluster.sleep(ofSeconds(5));
            events.add("task: " + a.stopReason(epoch));
        });
        cluster.advance(ofMillis(1_500));

        switchOver();
        cluster.advance(ofSeconds(15));

        assertThat(events).containsExactly("task: Optional.empty", "report: Optional[STEP_DOWN]");
        assertThat(ticks).hasValue(0);
    }

    @Test
    void jobsThatAlwaysOverlapStillLetTheLeaseMove() {
        a.schedule("first", ofSeconds(1), lasting(ofSeconds(10)));
        cluster.advance(ofSeconds(5));
        a.schedule("second", ofSeconds(1), lasting(ofSeconds(10)));
        cluster.advance(ofSeconds(1));

        switchOver();
        cluster.advance(ofSeconds(20));

        assertThat(b.isPrimary()).isTrue();
        assertThat(events).containsExactly("finished", "finished", "finished");
    }

    @Test
    void jobsAndWorkContinueAfterACancelledMove() {
        a.schedule("short", ofHours(1), lasting(ofSeconds(5)));
        a.whilePrimary(_ -> work());
        cluster.advance(ofSeconds(1));
        switchOver();
        cluster.advance(ofSeconds(1));
        a.schedule("long", ofHours(1), lasting(ofMinutes(5)));
        cluster.advance(ofSeconds(10));
        a.schedule("tick", ofSeconds(1), ticks::incrementAndGet);
        cluster.advance(ofSeconds(10));
        assertThat(ticks).hasValue(0);

        cluster.advance(ofMinutes(1));

        assertThat(a.isPrimary()).isTrue();
        assertThat(ticks).hasPositiveValue();
        assertThat(events).containsExactly("work", "finished", "work stopped", "work");
    }

    @Test
    void aHoldDelaysRunsUntilItEnds() {
        a.schedule("tick", ofSeconds(5), ticks::incrementAndGet);
        cluster.advance(ofSeconds(1));

        cluster.operate("billing", new Operation.HoldJobs());
        cluster.advance(ofSeconds(19));
        assertThat(ticks).hasValue(1);

        cluster.advance(ofSeconds(3));
        assertThat(ticks).hasValue(2);
    }

    @Test
    void aMoveWaitsForTheFutureOfAJob() {
        CompletableFuture<Void> sent = new CompletableFuture<>();
        a.schedule("send", ofHours(1), () -> sent);
        cluster.advance(ofSeconds(1));
        switchOver();
        cluster.advance(ofSeconds(20));
        assertThat(a.isPrimary()).isTrue();

        sent.completeExceptionally(new IllegalStateException("no mail"));
        cluster.advance(ofSeconds(1));

        assertThat(b.isPrimary()).isTrue();
        assertThat(cluster.timeline()).anyMatch(line -> line.endsWith("job=send FAILED"));
    }

    @Test
    void aMoveWaitsForAGuardedCall() {
        JobScheduler scheduler = JobScheduler.of(a);
        cluster.advance(ofSeconds(1));
        assertThat(JobScheduler.of(b).admit("poll", Optional.empty())).isEmpty();
        GuardedRun earlier = scheduler.admit("poll", Optional.empty()).orElseThrow();
        switchOver();
        cluster.advance(ofSeconds(1));
        GuardedRun later = scheduler.admit("request", Optional.empty()).orElseThrow();

        earlier.end(Optional.empty());
        assertThat(scheduler.admit("poll", Optional.empty())).isEmpty();
        cluster.advance(ofSeconds(1));
        assertThat(a.isPrimary()).isTrue();

        later.end(Optional.empty());
        cluster.advance(ofSeconds(1));
        assertThat(b.isPrimary()).isTrue();
    }

    @Test
    void noJobStartsWhileTheSchedulerIsNotOpen() {
        JobScheduler.of(a).setOpen(false);
        a.schedule("tick", ofHours(1), ticks::incrementAndGet);
        cluster.advance(ofSeconds(5));
        JobScheduler.of(a).admit("poll", Optional.empty()).orElseThrow().end(Optional.empty());
        assertThat(ticks).hasValue(0);

        JobScheduler.of(a).setOpen(true);
        cluster.advance(ofMillis(20));

        assertThat(ticks).hasValue(1);
    }

    @Test
    void aShutdownStopsTheWorkAndWaitsForARunLongerThanALease() {
        a.schedule("report", ofHours(1), lasting(ofMinutes(10)));
        a.schedule("tick", ofSeconds(5), ticks::incrementAndGet);
        a.whilePrimary(_ -> work());
        cluster.advance(ofSeconds(1));

        cluster.client("a").close();
        cluster.advance(ofSeconds(1));

        assertThat(events).containsExactly("work", "work stopped", "finished");
        assertThat(ticks).hasValue(1);
        assertThat(b.isPrimary()).isTrue();
        assertThat(cluster.checkpoints("billing").get("job/report")).contains("\"result\":\"ok\"");
    }

    @Test
    void aJobCanCloseItsMembership() {
        a.schedule("last", ofHours(1), a::close);
        cluster.advance(ofSeconds(1));

        assertThat(b.isPrimary()).isTrue();
    }

    @Test
    void aPrimaryWhoseJobKeepsFailingGivesWayAtAQuietMoment() {
        a.schedule("report", ofHours(1), lasting(ofSeconds(30)));
        a.schedule("broken", ofSeconds(1), () -> {
            ticks.incrementAndGet();
            throw new IllegalStateException("no database");
        });
        cluster.advance(ofSeconds(29));
        assertThat(a.isPrimary()).isTrue();
        assertThat(ticks).hasValue(15);

        cluster.advance(ofSeconds(10));

        assertThat(events).containsExactly("finished");
        assertThat(b.isPrimary()).isTrue();
    }

    @Test
    void aJobThatSometimesFailsCostsNoLease() {
        a.schedule("flaky", ofSeconds(10), () -> {
            if (ticks.incrementAndGet() % 3 != 0) {
                throw new IllegalStateException("try again");
            }
        });
        cluster.advance(ofMinutes(2));

        assertThat(a.isPrimary()).isTrue();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void theLeaseExpiresOnlyIfAnInterruptedRunThrows(boolean throwsAgain) {
        a.schedule("report", ofHours(1), () -> {
            try {
                cluster.sleep(ofHours(1));
            } catch (InterruptedException e) {
                if (throwsAgain) {
                    throw e;
                }
            }
        });
        cluster.advance(ofSeconds(1));

        cluster.operate("billing", new Operation.Switchover(Optional.empty(), true));
        cluster.advance(ofMinutes(1));
        assertThat(b.isPrimary()).isEqualTo(!throwsAgain);

        cluster.advance(ofMinutes(2));
        assertThat(b.isPrimary()).isTrue();
        assertThat(cluster.timeline()).anyMatch(line -> line.endsWith("job=report INTERRUPTED"));
    }

    @ParameterizedTest
    @ValueSource(ints = {10, 200})
    void aRunThatHasThrownAtItsTimeLimitPreventsAReleaseForOneLease(int seconds) {
        a.schedule("report", Schedule.delay(ofHours(1)).timeLimit(ofSeconds(1)), lasting(ofHours(1)));
        cluster.advance(ofSeconds(seconds));

        a.close();
        cluster.advance(ofSeconds(1));

        assertThat(b.isPrimary()).isEqualTo(seconds > 120);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aTaskThatThrowsWhileItStopsReleasesNothingUnlessThatIsTheInterrupt(boolean isInterrupt) {
        a.whilePrimary(_ -> {
            try {
                work();
            } catch (InterruptedException e) {
                throw isInterrupt ? new IllegalStateException(e) : new IllegalStateException("still connected");
            }
        });
        cluster.advance(ofSeconds(1));

        switchOver();
        cluster.advance(ofSeconds(10));

        assertThat(b.isPrimary()).isEqualTo(isInterrupt);
    }

    private void switchOver() {
        cluster.operate("billing", new Operation.Switchover(Optional.empty()));
    }

    private ScheduledJob lasting(Duration duration) {
        return () -> {
            cluster.sleep(duration);
            events.add("finished");
        };
    }

    private void work() throws InterruptedException {
        events.add("work");
        try {
            cluster.sleep(ofHours(24));
        } finally {
            events.add("work stopped");
        }
    }
}
