package dev.coordinator.host.cron;

import dev.coordinator.command.text.Formats;
import dev.coordinator.command.text.SanitizedText;
import dev.coordinator.host.cron.JobSpecs.RunnableJobs;
import dev.coordinator.v1.HostProblem;
import dev.coordinator.v1.HostProblemKind;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * One crontab while {@code coordctl cron} runs: the jobs that this host takes from it, and what is wrong with it.
 *
 * <p>Once a version without errors was read, a version with errors changes nothing. Until then, as after a restart, the
 * valid lines run.
 */
final class FollowedCrontab {

    private final CrontabFile file;
    private final JobSpecs specs;
    private final CronLog log;

    private Optional<RunnableJobs> current = Optional.empty();
    private List<HostProblem> problems = List.of();

    /** The latest version with errors and what was logged about it, so that it is logged once however often it is tried. */
    private List<Object> loggedFailure = List.of();

    /** Decides how the text of a crontab is read. */
    interface Reader {

        /**
         * Returns the jobs of the valid lines.
         *
         * @throws IllegalArgumentException if the text as a whole is invalid, or can't be read now
         */
        Crontab parse(String text, JobSpecs specs);
    }

    FollowedCrontab(CrontabFile file, JobSpecs specs, CronLog log) {
        this.file = file;
        this.specs = specs;
        this.log = log;
    }

    /** The jobs that this host runs, by name. */
    Map<String, JobSpec> jobs() {
        return current.map(RunnableJobs::specs).orElse(Map.of());
    }

    Optional<Crontab> crontab() {
        return current.map(RunnableJobs::crontab);
    }

    /** Whether {@link #jobs} has all jobs of the file. Only then may the absence of a job delete its record. */
    boolean isComplete() {
        return crontab().filter(crontab -> crontab.rejections().isEmpty()).isPresent();
    }

    List<HostProblem> problems() {
        Stream<HostProblem> ambiguous = crontab().stream()
                .flatMap(crontab -> crontab.ambiguousLines().stream())
                .map(line -> problem(HostProblemKind.HOST_PROBLEM_KIND_LINE_REJECTED, line.toString()));
        return Stream.concat(problems.stream(), ambiguous).toList();
    }

    /**
     * Reads the file if it has changed. Returns whether the jobs were replaced.
     *
     * @param evenIfUnchanged whether to read it at once, and to log its errors again
     */
    boolean refresh(Reader reader, boolean evenIfUnchanged) {
        if (evenIfUnchanged) {
            loggedFailure = List.of();
        }
        Optional<String> text = Optional.empty();
        try {
            text = evenIfUnchanged ? Optional.of(file.read()) : file.readIfChanged();
            return text.isPresent() && load(text.get(), reader);
        } catch (IllegalArgumentException e) {
            problems =
                    List.of(problem(HostProblemKind.HOST_PROBLEM_KIND_FILE_UNREADABLE, String.valueOf(e.getMessage())));
            logFailure(text, String.valueOf(e.getMessage()), unchangedJobs());
            if (text.isPresent()) {
                file.retryLater(); // The reader may have needed the cluster.
            }
            return false;
        }
    }

    private boolean load(String text, Reader reader) {
        RunnableJobs read = specs.of(reader.parse(text, specs), file.path());
        Crontab crontab = read.crontab();
        boolean isValid = crontab.rejections().isEmpty();
        boolean isUsed = isValid || !isComplete();
        boolean isNew = true;
        problems = crontab.rejections().stream()
                .map(line -> problem(
                        HostProblemKind.HOST_PROBLEM_KIND_LINE_REJECTED,
                        line.withoutQuotedWords() + (isUsed ? "" : ". The last valid version of the file runs")))
                .toList();
        if (isValid) {
            loggedFailure = List.of();
        } else {
            file.retryLater(); // A user is also unknown while the directory service is down.
            isNew = logFailure(
                    Optional.of(text), crontab.describeRejections(), isUsed ? "The other lines run" : unchangedJobs());
        }
        if (isUsed && isNew) {
            current = Optional.of(read);
            log.report("Read " + file + ": " + Formats.count(crontab.jobs().size(), "job") + ", fingerprint "
                    + crontab.fingerprint() + ".");
            crontab.ambiguousLines().forEach(line -> log.alert(SanitizedText.of(file + ": " + line) + "."));
            crontab.warnings().forEach(warning -> log.report(SanitizedText.of(file + ": " + warning) + "."));
        }
        return isUsed && isNew;
    }

    private String unchangedJobs() {
        return current.isEmpty()
                ? "None of its jobs runs here, and their records stay"
                : "Nothing has changed: the " + Formats.count(jobs().size(), "job")
                        + " of the last valid file will still run";
    }

    /** Returns whether the failure is a new one. */
    private boolean logFailure(Optional<String> text, String reason, String consequence) {
        List<Object> failure = List.of(text, reason);
        boolean isNew = !failure.equals(loggedFailure);
        if (isNew) {
            log.alert(SanitizedText.of(file + ": " + reason) + ". " + consequence + ".");
        }
        loggedFailure = failure;
        return isNew;
    }

    private HostProblem problem(HostProblemKind kind, String text) {
        return HostProblem.newBuilder()
                .setKind(kind)
                .setText(file.path().toAbsolutePath().normalize() + ": " + text)
                .build();
    }
}
