package dev.coordinator.system.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.common.base.Splitter;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import dev.coordinator.system.harness.ClusterFixture;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Jobs of {@link CronFaultsIT} whose work is hard to follow: in the background, under {@code su}, always busy, and one that
 * starts a daemon. Their work appends lines to one file, so that file shows the true order on all hosts.
 */
final class LongWork {

    /** Writes a line five times a second, until it has written as many as its argument says. It ignores TERM. */
    private static final String WORK =
            "trap '' TERM; say() { echo \"$1 $COORDINATOR_JOB $COORDINATOR_DUE $COORDINATOR_EPOCH\" >&7; };"
                    + " i=0; while [ $((i += 1)) -le $0 ]; do say works; sleep 0.2; done; say done";

    /** Only root can use su. The other command also starts a session, and waits for it. */
    private static final boolean IS_ROOT = System.getProperty("user.name").equals("root");

    private static final String SU = IS_ROOT ? "su -s /bin/sh nobody -c" : "setsid -w sh -c";
    private static final List<String> JOBS = List.of("background", "su", "su-background", "busy");

    /** Runs a command of coordctl, and returns its JSON. */
    interface Cli {
        JsonObject json(String... command);
    }

    private record WorkLine(boolean isLast, String job, Instant due, long epoch) {}

    /** The runs of an event: those that were due in this range. */
    private record ReportedRuns(String job, Instant first, Instant last) {}

    private final String pool;
    private final Path work;
    private final Path daemons;
    private final Set<ReportedRuns> reported = new HashSet<>();

    LongWork(ClusterFixture cluster, String pool) throws IOException {
        this.pool = pool;
        this.work = Files.createFile(cluster.file("work"));
        this.daemons = Files.createDirectory(cluster.file("daemons"));
    }

    String crontab() {
        String inBackground = IS_ROOT ? SU + " 'sh -c \"$WORK\" 20 &'" : SU + " 'sh -c \"$WORK\" 20' &";
        return """
                WORK=%s
                FILE=%s
                DAEMONS=%s
                # name: background
                */5 * * * * * sh -c "$WORK" 30 7>>"$FILE" &
                # name: su
                */5 * * * * * %s 'sh -c "$WORK" 20; true' 7>>"$FILE"
                # name: su-background
                */5 * * * * * exec 7>>"$FILE"; %s
                # name: busy
                */3 * * * * * sh -c "$WORK" 16 7>>"$FILE"
                # name: daemon
                */5 * * * * * F=$DAEMONS/$COORDINATOR_INSTANCE; [ -s "$F" ] || setsid -f sh -c 'sleep 1; echo $$ >"$0"; exec sleep 3600' "$F" >/dev/null 2>&1
                """.formatted(WORK, work, daemons, SU, inBackground);
    }

    void awaitWorkOfEachJob() {
        await("work of each job")
                .until(() -> lines().stream().map(WorkLine::job).distinct().count() == JOBS.size()
                        && !daemonIds().isEmpty());
    }

    /** A pool keeps only its latest events, so call it after each fault. */
    void collectReports(Cli cli) {
        for (JsonElement element : cli.json("history", pool).getAsJsonArray("changes")) {
            JsonObject change = element.getAsJsonObject();
            if (change.get("kind").getAsString().equals("CHANGE_KIND_JOB_INTERRUPTED")) {
                JsonObject runs = change.getAsJsonObject("job");
                reported.add(new ReportedRuns(
                        runs.get("job").getAsString(),
                        Instant.parse(runs.get("firstDue").getAsString()),
                        Instant.parse(runs.get("due").getAsString())));
            }
        }
    }

    /** Asserts that no work has overlapped its successor, that all cut-off work is reported, and that the daemons live. */
    String verify(Cli cli) throws IOException {
        Map<String, Long> epochs = new HashMap<>();
        Set<WorkLine> unfinished = new LinkedHashSet<>();
        int finished = 0;
        for (WorkLine line : lines()) {
            assertThat(line.epoch())
                    .as("work of %s after that of a later primary", line)
                    .isGreaterThanOrEqualTo(epochs.getOrDefault(line.job(), 0L));
            epochs.put(line.job(), line.epoch());
            if (line.isLast()) {
                unfinished.remove(new WorkLine(false, line.job(), line.due(), line.epoch()));
                finished++;
            } else {
                unfinished.add(line);
            }
        }
        unfinished.removeIf(run -> run.epoch() == epochs.get(run.job())); // It may still be in progress.
        await("a report of all work that was cut off").untilAsserted(() -> {
            collectReports(cli);
            assertThat(unfinished).allMatch(this::isReported);
        });
        assertThat(daemonIds()).as("daemons").isNotEmpty().allMatch(LongWork::isAlive);
        return "long work: " + finished + " runs finished, " + unfinished.size() + " cut off and reported";
    }

    private boolean isReported(WorkLine run) {
        return reported.stream()
                .anyMatch(runs -> runs.job().equals(run.job())
                        && !run.due().isBefore(runs.first())
                        && !run.due().isAfter(runs.last()));
    }

    private static boolean isAlive(long process) {
        return ProcessHandle.of(process)
                .flatMap(handle -> handle.info().command())
                .isPresent(); // A zombie has none.
    }

    void killDaemons() {
        daemonIds().forEach(id -> ProcessHandle.of(id).ifPresent(ProcessHandle::destroyForcibly));
    }

    private List<Long> daemonIds() {
        try (Stream<Path> files = Files.list(daemons)) {
            List<Long> ids = new ArrayList<>();
            for (Path file : files.toList()) {
                Files.readAllLines(file).forEach(line -> ids.add(Long.parseLong(line)));
            }
            return ids;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private List<WorkLine> lines() throws IOException {
        return Files.readAllLines(work).stream()
                .map(line -> Splitter.on(' ').splitToList(line))
                .map(words -> new WorkLine(
                        words.get(0).equals("done"),
                        words.get(1),
                        Instant.parse(words.get(2)),
                        Long.parseLong(words.get(3))))
                .toList();
    }
}
