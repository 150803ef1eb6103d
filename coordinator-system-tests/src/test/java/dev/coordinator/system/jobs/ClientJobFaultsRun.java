package dev.coordinator.system.jobs;

import static org.assertj.core.api.Assertions.assertThat;

import dev.coordinator.system.harness.ClusterFixture;
import dev.coordinator.system.harness.ClusterSpec;
import dev.coordinator.system.jobs.JobJournal.Entry;
import dev.coordinator.time.Time;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/**
 * Three jobs in a pool with one instance of each client library, through {@code -Djobs.faults} faults. Each client is
 * primary in a quarter of them, of all kinds. A failed run keeps its folder.
 */
@Tag("jobs")
@Timeout(value = 1, unit = TimeUnit.HOURS)
final class ClientJobFaultsRun {

    private static final int FAULTS = Integer.getInteger("jobs.faults", 200);
    private static final long SEED = Long.getLong("seed", 1);

    /** Together, they run for four fifths of the time. */
    private static final ScheduledJob QUICK = new ScheduledJob("quick", "* * * * * *", 300, false);

    private static final ScheduledJob SLOW = new ScheduledJob("slow", "*/2 * * * * *", 1_200, false);
    private static final ScheduledJob REPEATED = new ScheduledJob("repeated", "1-59/2 * * * * *", 600, true);

    private enum Fault {
        CRASH,
        LEADER,
        DEPLOYMENT,
        SWITCHOVER
    }

    /** The planned ones are cheaper, so there are more of them. */
    private static final List<Fault> MIX = List.of(
            Fault.CRASH,
            Fault.LEADER,
            Fault.DEPLOYMENT,
            Fault.SWITCHOVER,
            Fault.DEPLOYMENT,
            Fault.SWITCHOVER,
            Fault.DEPLOYMENT,
            Fault.SWITCHOVER);

    /** @param primary when the fault began */
    private record Outcome(Fault fault, JobClient primary, boolean hitRun, int interruptions, int expiries) {

        boolean isPlanned() {
            return fault == Fault.DEPLOYMENT || fault == Fault.SWITCHOVER;
        }
    }

    private final Random random = new Random(SEED);
    private final Map<JobClient, List<Fault>> remaining = new EnumMap<>(JobClient.class);
    private final List<Outcome> outcomes = new ArrayList<>();

    @Test
    void eachDueTimeIsDoneOnceOrReported(@TempDir(cleanup = CleanupMode.ON_SUCCESS) Path folder) throws Exception {
        System.out.println("JOBS -Dseed=" + SEED + " in " + folder);
        for (JobClient client : JobClient.values()) {
            remaining.put(client, drawFaults());
        }
        try (ClusterFixture cluster = new ClusterFixture(folder, ClusterSpec.nodes(3));
                MixedPool pool = new MixedPool(cluster, List.of(QUICK, SLOW, REPEATED))) {
            // The pool chooses most successors, so a client that has had all its faults needs an additional switchover.
            while (remaining.values().stream().anyMatch(faults -> !faults.isEmpty())) {
                assertThat(outcomes).hasSizeLessThan(3 * FAULTS);
                outcomes.add(injectNext(pool));
                System.out.println("JOBS " + outcomes.size() + " " + outcomes.getLast());
            }
            pool.shutDown();
            judge(pool.journal().entries(), pool.reports());
        }
    }

    private List<Fault> drawFaults() {
        List<Fault> faults = new ArrayList<>();
        for (int index = 0; index < Math.ceilDiv(FAULTS, JobClient.values().length); index++) {
            faults.add(MIX.get(index % MIX.size()));
        }
        Collections.shuffle(faults, random);
        return faults;
    }

    private Outcome injectNext(MixedPool pool) throws Exception {
        Time.system().sleep(Duration.ofMillis(random.nextInt(1_000))); // So faults hit each phase of a run.
        MixedPool.Term term = pool.awaitTerm();
        List<Fault> own = remaining.getOrDefault(term.client(), List.of());
        Fault fault = own.isEmpty() ? Fault.SWITCHOVER : own.removeLast();
        int interruptions = pool.reports().interruptions();
        int expiries = pool.reports().expiries();
        boolean hitRun = pool.hasRunInProgress(term);
        switch (fault) {
            case CRASH -> pool.crash(term);
            case LEADER -> pool.changeLeader();
            case DEPLOYMENT -> pool.deploy(term);
            case SWITCHOVER -> pool.switchOver(term, neediestBeside(term.client()));
        }
        pool.awaitTerm();
        return new Outcome(
                fault,
                term.client(),
                hitRun,
                pool.reports().interruptions() - interruptions,
                pool.reports().expiries() - expiries);
    }

    private JobClient neediestBeside(JobClient primary) {
        return remaining.entrySet().stream()
                .filter(each -> each.getKey() != primary)
                .max(Comparator.comparingInt(each -> each.getValue().size()))
                .orElseThrow()
                .getKey();
    }

    private void judge(List<Entry> journal, JobReports reports) {
        List<String> violations = new ArrayList<>();
        for (JobAudit audit : List.of(
                new JobAudit(QUICK, 1, journal, reports),
                new JobAudit(SLOW, 2, journal, reports),
                new JobAudit(REPEATED, 2, journal, reports))) {
            System.out.println("JOBS " + audit.summary());
            violations.addAll(audit.violations());
        }
        for (JobClient client : JobClient.values()) {
            for (Fault fault : Fault.values()) {
                List<Outcome> similar = outcomes.stream()
                        .filter(outcome -> outcome.primary() == client && outcome.fault() == fault)
                        .toList();
                System.out.printf(
                        "JOBS %s under %s: %d times, %d during a run, %d runs interrupted%n",
                        client.label(),
                        fault,
                        similar.size(),
                        similar.stream().filter(Outcome::hitRun).count(),
                        similar.stream().mapToInt(Outcome::interruptions).sum());
                if (similar.isEmpty()) {
                    violations.add(client.label() + " was never primary under " + fault);
                }
            }
        }
        outcomes.stream()
                .filter(outcome -> outcome.isPlanned() && (outcome.interruptions() > 0 || outcome.expiries() > 0))
                .forEach(outcome -> violations.add("a planned move was not clean: " + outcome));
        int byFaults = outcomes.stream().mapToInt(Outcome::interruptions).sum();
        if (reports.interruptions() > byFaults) {
            violations.add((reports.interruptions() - byFaults) + " runs were interrupted without a fault");
        }
        assertThat(violations).as("violations with -Dseed=%d", SEED).isEmpty();
    }
}
