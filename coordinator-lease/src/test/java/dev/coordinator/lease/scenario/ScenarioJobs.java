package dev.coordinator.lease.scenario;

import dev.coordinator.lease.InstanceId;
import dev.coordinator.lease.JobEvent;
import dev.coordinator.lease.JobEvent.RunOutcome;
import dev.coordinator.lease.ReportedJobs;
import dev.coordinator.lease.ReportedJobs.Background;
import dev.coordinator.lease.ReportedJobs.JobOrigin;
import dev.coordinator.lease.ReportedJobs.ReportedJob;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.OptionalInt;

/**
 * Parser of the clauses of a check-in about jobs: {@code reporting failed JOB DUE}, also with {@code interrupted} and
 * {@code missed}, and {@code continuing JOB DUE as EPOCH} for a run in the background.
 */
final class ScenarioJobs {

    private final InstanceId sender;
    private final List<ReportedJob> jobs = new ArrayList<>();
    private final List<JobEvent> events = new ArrayList<>();

    ScenarioJobs(InstanceId sender) {
        this.sender = sender;
    }

    /** Returns false if the clause is about something else. */
    boolean parse(TokenReader clause) {
        if (clause.accept("continuing")) {
            String job = clause.take("a job");
            long due = clause.number("a due time");
            if (!clause.accept("as")) {
                throw clause.unknown();
            }
            Background background = new Background(clause.number("an epoch"), 1, due, due);
            return jobs.add(new ReportedJob(
                    job, JobOrigin.UNKNOWN, ReportedJobs.ShownSchedule.UNKNOWN, 0, true, Optional.of(background)));
        }
        for (RunOutcome outcome : List.of(RunOutcome.FAILED, RunOutcome.INTERRUPTED, RunOutcome.MISSED)) {
            if (clause.accept("reporting", outcome.name().toLowerCase(Locale.ROOT))) {
                String job = clause.take("a job");
                long due = clause.number("a due time");
                return events.add(new JobEvent(
                        job,
                        JobOrigin.UNKNOWN,
                        outcome,
                        false,
                        due,
                        due,
                        1,
                        Optional.of(sender),
                        OptionalInt.empty(),
                        ""));
            }
        }
        return false;
    }

    ReportedJobs report() {
        return new ReportedJobs(jobs, events, List.of());
    }
}
