package dev.coordinator.host.guard;

import com.google.common.base.Splitter;
import dev.coordinator.client.Membership;
import dev.coordinator.client.internal.job.JobChannel;
import dev.coordinator.command.text.SanitizedText;
import dev.coordinator.host.linux.ProcessTable.ProcessStat;
import dev.coordinator.time.Time;
import dev.coordinator.v1.HostProblemKind;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/** Report of the daemons that a program has left outside its lease, for the log and as a finding. Safe for use by any thread. */
public final class DaemonReport {

    /** A job may leave a daemon with every run. The finding names the oldest ones that still live. */
    private static final int MAX_REMEMBERED = 16;

    private static final int MAX_NAMED = 4;

    /** A process that ends sooner is only logged. A mail program detaches for each delivery. */
    private static final Duration SHORTEST_STAY = Duration.ofSeconds(10);

    /**
     * A daemon that the guard has let go.
     *
     * @param id 0 if {@code /proc} hides the process
     */
    public record LeftDaemon(long id, long started, String name) {

        /** Parses the guard's report. */
        static LeftDaemon parse(String text) {
            List<String> words = Splitter.on(' ').limit(3).splitToList(text);
            return new LeftDaemon(Long.parseLong(words.get(0)), Long.parseLong(words.get(1)), words.get(2));
        }

        /**
         * Returns the daemon with its present name; empty if it has ended. The guard often sees it before {@code exec}, when it
         * still has the name of its starter. The end of a hidden process can't be seen.
         */
        Optional<LeftDaemon> current() {
            return id == 0
                    ? Optional.of(this)
                    : ProcessStat.of(id)
                            .filter(process -> process.started() == started && process.isAlive())
                            .map(process -> new LeftDaemon(id, started, asUtf8(process.name())));
        }

        /** {@link ProcessStat} has one character for each byte. */
        private static String asUtf8(String name) {
            return new String(name.getBytes(StandardCharsets.ISO_8859_1), StandardCharsets.UTF_8);
        }

        String describe() {
            return id == 0 ? "a hidden process" : "process " + id + " (" + SanitizedText.of(name) + ")";
        }
    }

    private final Membership membership;
    private final Consumer<String> reporter;
    private final Consumer<String> alerts;
    private final Time time;
    private final Map<LeftDaemon, Long> seenAtNanos = new LinkedHashMap<>();

    /** Those of the finding. */
    private List<LeftDaemon> daemons = List.of();

    public DaemonReport(Membership membership, Consumer<String> reporter, Consumer<String> alerts, Time time) {
        this.time = time;
        this.membership = membership;
        this.reporter = reporter;
        this.alerts = alerts;
    }

    /** A daemon that the user has declared is only logged. */
    public void add(LeftDaemon daemon, ProcessSpec starter) {
        if (starter.daemons() == Daemons.KEEP) {
            reporter.accept(jobOf(starter) + "As declared, " + daemon.describe() + " stays outside the lease.");
            return;
        }
        alerts.accept(
                jobOf(starter) + "A daemon stays outside the lease, and can run on two hosts: " + daemon.describe()
                        + ". Declare --daemons=stop or --daemons=keep, or in a crontab '# daemons: stop' or '# daemons: keep'.");
        remember(daemon);
    }

    /**
     * Logs a detached process that is stopped as work.
     *
     * @param processAndReason as the guard reports them
     */
    public void addStopped(String processAndReason, ProcessSpec starter) {
        alerts.accept(jobOf(starter) + "Stopping the detached process " + SanitizedText.of(processAndReason)
                + ". If it is a daemon that should stay, declare --daemons=keep, or in a crontab '# daemons: keep'.");
    }

    /** All lines of a crontab share one log, and each needs its own declaration. */
    private static String jobOf(ProcessSpec starter) {
        String job = starter.environment().get(ProcessSpec.JOB_VARIABLE);
        return job == null ? "" : "Job " + job + ": ";
    }

    private synchronized void remember(LeftDaemon daemon) {
        refresh();
        if (seenAtNanos.size() < MAX_REMEMBERED) {
            seenAtNanos.putIfAbsent(daemon, time.nanoTime());
        }
    }

    public synchronized boolean hasDaemons() {
        return !seenAtNanos.isEmpty();
    }

    /** Lets the finding follow daemons that have ended or changed their names. To be called periodically. */
    public synchronized void refresh() {
        seenAtNanos.keySet().removeIf(daemon -> daemon.current().isEmpty());
        List<LeftDaemon> live = seenAtNanos.entrySet().stream()
                .filter(seen -> time.since(seen.getValue()).compareTo(SHORTEST_STAY) >= 0)
                .flatMap(seen -> seen.getKey().current().stream())
                .distinct()
                .toList();
        if (!live.equals(daemons)) {
            daemons = live;
            publish();
        }
    }

    private void publish() {
        String names =
                daemons.stream().limit(MAX_NAMED).map(LeftDaemon::describe).collect(Collectors.joining(", "));
        String text = names + (daemons.size() > MAX_NAMED ? " and more" : "");
        JobChannel.of(membership)
                .setProblems(
                        HostProblemKind.HOST_PROBLEM_KIND_DAEMON_STAYS, daemons.isEmpty() ? List.of() : List.of(text));
    }
}
