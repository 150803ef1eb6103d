package dev.coordinator.lease;

import dev.coordinator.lease.JobEvent.RunOutcome;
import dev.coordinator.lease.ReportedJobs.Background;
import dev.coordinator.lease.ReportedJobs.JobOrigin;
import dev.coordinator.lease.ReportedJobs.ReportedJob;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.SplittableRandom;
import java.util.stream.Stream;

/** Reports about jobs and requests for their runs, for a {@link RandomWalk}. */
final class RandomJobs {

    private final SplittableRandom random;
    private final SplittableRandom revisions;

    RandomJobs(long seed) {
        random = new SplittableRandom(~seed);
        revisions = new SplittableRandom(-seed);
    }

    ReportedJobs report(InstanceId instance, long epoch) {
        if (random.nextInt(3) > 0) {
            return ReportedJobs.NONE;
        }
        Optional<Background> background =
                Optional.of(new Background(epoch, 1, due(), 200)).filter(runs -> random.nextBoolean());
        ReportedJob job = new ReportedJob(
                job(), JobOrigin.UNKNOWN, new ReportedJobs.ShownSchedule("@daily", "UTC"), 0, true, background);
        List<JobEvent> events =
                Stream.generate(() -> event(instance)).limit(random.nextInt(4)).toList();
        long revision = revisions.nextInt(3);
        boolean refersToStored = revision != 0 && revisions.nextInt(3) == 0;
        return new ReportedJobs(
                refersToStored ? List.of() : List.of(job), events, List.of(), revision, revisions.nextBoolean());
    }

    Optional<Operation> operation() {
        return switch (random.nextInt(20)) {
            case 0 -> Optional.of(new Operation.HoldJobs());
            case 1 -> Optional.of(new Operation.StopRun(new JobOrders.RunId(job(), due())));
            default -> Optional.empty();
        };
    }

    private JobEvent event(InstanceId instance) {
        long due = due();
        RunOutcome outcome = List.of(RunOutcome.values()).get(random.nextInt(RunOutcome.values().length));
        return new JobEvent(
                job(),
                JobOrigin.UNKNOWN,
                outcome,
                false,
                due,
                due,
                1,
                Optional.of(instance),
                OptionalInt.of(1),
                random.nextBoolean() ? "error" : "");
    }

    private String job() {
        return random.nextInt(10) == 0 ? "rare" : "frequent";
    }

    private long due() {
        return random.nextLong(1, 200);
    }
}
