package dev.coordinator.lease;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * What an instance reports about its scheduled jobs with a check-in. The caller limits its size.
 *
 * @param events to record; they are not part of the stored report
 * @param revision of the jobs; 0: none. A check-in with a revision and without jobs refers to the stored ones
 * @param omitsRecords whether the instance wants its checkpoints without the records of jobs
 */
public record ReportedJobs(
        List<ReportedJob> jobs,
        List<JobEvent> events,
        List<ReportedProblem> problems,
        long revision,
        boolean omitsRecords) {

    private static final int MAX_JOBS_BEFORE_V11 = 32;

    public static final ReportedJobs NONE = new ReportedJobs(List.of(), List.of(), List.of());

    public ReportedJobs {
        jobs = List.copyOf(jobs);
        events = List.copyOf(events);
        problems = List.copyOf(problems);
    }

    public ReportedJobs(List<ReportedJob> jobs, List<JobEvent> events, List<ReportedProblem> problems) {
        this(jobs, events, problems, 0, false);
    }

    public boolean isEmpty() {
        return jobs.isEmpty() && events.isEmpty() && problems.isEmpty() && revision == 0 && !omitsRecords;
    }

    /** Returns this report with other jobs, and without events. */
    ReportedJobs storedWith(List<ReportedJob> storedJobs) {
        return new ReportedJobs(storedJobs, List.of(), problems, revision, omitsRecords && !storedJobs.isEmpty());
    }

    /** Returns this report with the stored jobs that it refers to. It loses its revision if those are of another one. */
    ReportedJobs completedBy(ReportedJobs stored) {
        if (revision == 0 || !jobs.isEmpty()) {
            return this;
        }
        if (revision != stored.revision) {
            return new ReportedJobs(List.of(), events, problems, 0, omitsRecords);
        }
        List<JobEvent> withOrigins = events.stream()
                .map(event -> stored.job(event.job())
                        .map(job -> event.withOrigin(job.origin()))
                        .orElse(event))
                .toList();
        return new ReportedJobs(stored.jobs, withOrigins, problems, revision, omitsRecords);
    }

    /** Returns the part that this version of the rules knows. */
    public ReportedJobs knownTo(RulesVersion rules) {
        if (rules.isAtLeast(RulesVersion.V11)) {
            return this;
        }
        return new ReportedJobs(
                jobs.stream()
                        .limit(MAX_JOBS_BEFORE_V11)
                        .map(job -> job.withTexts(job.origin(), ShownSchedule.UNKNOWN))
                        .toList(),
                events,
                problems.stream()
                        .filter(problem -> rules.isAtLeast(problem.kind().since))
                        .toList());
    }

    /** Returns this report without the jobs and problems that the stored one doesn't have, so that it needs no more room. */
    ReportedJobs limitedTo(ReportedJobs stored) {
        Map<String, ReportedJob> byName = jobsByName();
        return new ReportedJobs(
                stored.jobs.stream()
                        .flatMap(known -> Stream.ofNullable(byName.get(known.name()))
                                .map(job -> job.withTexts(known.origin(), known.schedule())))
                        .toList(),
                events,
                stored.problems.stream().filter(problems::contains).toList(),
                0,
                omitsRecords);
    }

    public boolean has(ProblemKind kind) {
        return problems.stream().anyMatch(problem -> problem.kind() == kind);
    }

    /** Whether the instance has failed to start its program, would refuse to, or doubts that it could. */
    public boolean questionsStart() {
        return has(ProblemKind.START_FAILED) || has(ProblemKind.START_DOUBTED) || has(ProblemKind.START_REFUSED);
    }

    /** All texts that it contains. */
    public Stream<String> texts() {
        return Stream.of(
                        jobs.stream()
                                .flatMap(job -> Stream.of(
                                        job.name(),
                                        job.origin().title(),
                                        job.origin().file(),
                                        job.schedule().text(),
                                        job.schedule().zone())),
                        events.stream()
                                .flatMap(event -> Stream.of(
                                        event.job(),
                                        event.origin().title(),
                                        event.origin().file(),
                                        event.errorOutput())),
                        problems.stream().map(ReportedProblem::text))
                .flatMap(texts -> texts);
    }

    public Optional<ReportedJob> job(String name) {
        return jobs.stream().filter(job -> job.name().equals(name)).findFirst();
    }

    /** Of two jobs with one name, it has the first. */
    public Map<String, ReportedJob> jobsByName() {
        Map<String, ReportedJob> byName = new TreeMap<>();
        jobs.forEach(job -> byName.putIfAbsent(job.name(), job));
        return byName;
    }

    /**
     * A job of the instance.
     *
     * @param timeLimitMillis 0 for none
     * @param stoppable whether the instance follows requests to stop a run
     */
    public record ReportedJob(
            String name,
            JobOrigin origin,
            ShownSchedule schedule,
            long timeLimitMillis,
            boolean stoppable,
            Optional<Background> background) {

        ReportedJob withTexts(JobOrigin newOrigin, ShownSchedule newSchedule) {
            return new ReportedJob(name, newOrigin, newSchedule, timeLimitMillis, stoppable, background);
        }

        ReportedJob withoutBackground() {
            return new ReportedJob(name, origin, schedule, timeLimitMillis, stoppable, Optional.empty());
        }
    }

    /** When a job is due, for people. Each part is empty if it is unknown. */
    public record ShownSchedule(String text, String zone) {
        public static final ShownSchedule UNKNOWN = new ShownSchedule("", "");
    }

    /** Where a job comes from, for people. Each part is empty or 0 if it is unknown. */
    public record JobOrigin(String title, String file, int line) {
        public static final JobOrigin UNKNOWN = new JobOrigin("", "", 0);
    }

    /** Runs whose work continues after their command has ended. Due times are seconds since 1970. */
    public record Background(long epoch, int count, long firstDue, long lastDue) {}

    /** Something that an operator must repair on the host of the instance. */
    public record ReportedProblem(ProblemKind kind, String text) {}

    /** Kind of a problem. The order is part of the log format: append only. */
    public enum ProblemKind {
        LINE_REJECTED(RulesVersion.V5),
        FILE_UNREADABLE(RulesVersion.V5),
        PROCESS_SURVIVES(RulesVersion.V5),
        START_FAILED(RulesVersion.V6),
        START_DOUBTED(RulesVersion.V6),
        DAEMON_STAYS(RulesVersion.V6),
        GUARD_STAND_IN(RulesVersion.V6),
        RAN_ON_STANDBY(RulesVersion.V7),
        TERM_FAILED(RulesVersion.V8),
        START_REFUSED(RulesVersion.V8),
        PART_DOWN(RulesVersion.V8);

        private final RulesVersion since;

        ProblemKind(RulesVersion since) {
            this.since = since;
        }
    }
}
