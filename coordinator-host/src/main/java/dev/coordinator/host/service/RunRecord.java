package dev.coordinator.host.service;

import com.google.common.base.Splitter;
import com.google.common.collect.Comparators;
import com.google.common.io.MoreFiles;
import com.google.common.primitives.Doubles;
import com.google.common.primitives.Longs;
import dev.coordinator.common.io.DurableFiles;
import dev.coordinator.host.service.PartRuns.EndedRun;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Record of the starts and ends of one service, which its unit writes through a drop-in in {@code /run}. systemd itself forgets the
 * result of a run when the next one begins, and its journal may be quiet or missing.
 */
public final class RunRecord implements RunSource {

    private static final String STARTED = "started";
    private static final String STOPPED = "stopped";
    private static final int MAX_BYTES = 64 * 1024;

    /** Both commands do nothing unless a coordctl has created the file. A unit with a job to stop hasn't crashed. */
    @SuppressWarnings("InlineFormatString") // It is a whole file.
    private static final String DROP_IN = """
            # Tells coordctl how each run has ended. Remove it with coordctl uninstall.
            [Service]
            ExecStartPre=-+/bin/sh -c 'test -e %1$s || exit 0; read now rest </proc/uptime; echo "$$now started" >>%1$s'
            ExecStopPost=-+/bin/sh -c 'test -e %1$s -a -e %2$s || exit 0; read now rest </proc/uptime; result=$$SERVICE_RESULT; \\
              test "$$result" = success || case $$(%3$s list-jobs --no-legend -- "$$0") in *" stop "*|*" restart "*) result=stopped;; esac; \\
              echo "$$now $$result $$EXIT_STATUS" >>%1$s' %%n
            """;

    private final String unit;
    private final ManagedService group;
    private final Path file;
    private final HostCommands commands;
    private boolean isLoaded;
    private long position;
    private Optional<Duration> startedAt = Optional.empty();
    private Optional<Duration> endedAt = Optional.empty();

    RunRecord(String unit, ManagedService group, HostCommands commands) {
        this.unit = unit;
        this.group = group;
        this.file = group.path(fileName());
        this.commands = commands;
    }

    public static String dropInOf(String unit) {
        return "/run/systemd/system/" + unit + ".d/zz-coordctl-runs.conf";
    }

    private String fileName() {
        return group.runtimeFolder() + ManagedService.instanceName(unit) + ".runs";
    }

    @Override
    public String unit() {
        return unit;
    }

    /** Lets systemd load the drop-in, unless it has done so. */
    @Override
    public synchronized void prepare() throws IOException {
        Path dropIn = group.path(dropInOf(unit));
        String text = DROP_IN.formatted(
                fileName(), group.gate().lease(), commands.find("systemctl").orElse("systemctl"));
        if (!Files.exists(dropIn) || !Files.readString(dropIn).equals(text)) {
            isLoaded = false;
            MoreFiles.createParentDirectories(dropIn);
            DurableFiles.writeAtomically(dropIn, text.getBytes(StandardCharsets.UTF_8), "rw-r--r--");
        }
        if (!isLoaded
                && !UnitProperties.of(commands, unit, "ExecStopPost")
                        .get("ExecStopPost")
                        .contains(fileName())) {
            commands.run("systemctl", "daemon-reload");
        }
        isLoaded = true;
    }

    @Override
    public synchronized void begin() throws IOException {
        position = 0;
        startedAt = Optional.empty();
        endedAt = Optional.empty();
        MoreFiles.createParentDirectories(file);
        Files.write(file, new byte[0]);
        prepare();
    }

    @Override
    public synchronized RunReading read() throws IOException {
        if (!Files.exists(file)) {
            return new RunReading(List.of(), Duration.ZERO, Duration.ZERO);
        }
        List<EndedRun> ended = new ArrayList<>();
        Duration longestPause = Duration.ZERO;
        for (String line : newLines()) {
            List<String> words = Splitter.on(' ').omitEmptyStrings().splitToList(line);
            Duration time = timeIn(line);
            String event = words.size() > 1 ? words.get(1) : STOPPED;
            if (event.equals(STARTED)) {
                longestPause = Comparators.max(longestPause, since(endedAt, time));
                startedAt = Optional.of(time);
                endedAt = Optional.empty();
            } else {
                if (!event.equals(STOPPED) && !event.equals("exec-condition")) {
                    ended.add(new EndedRun(since(startedAt, time), crashOf(event, words)));
                }
                startedAt = Optional.empty();
                endedAt = Optional.of(time);
            }
        }
        Duration now = sinceBoot(group);
        return new RunReading(ended, since(startedAt, now), Comparators.max(longestPause, since(endedAt, now)));
    }

    /** A line that is written while a long file is emptied is lost. */
    private List<String> newLines() throws IOException {
        try (RandomAccessFile open = new RandomAccessFile(file.toFile(), "rw")) {
            byte[] bytes = new byte[(int) Longs.constrainToRange(open.length() - position, 0, MAX_BYTES)];
            open.seek(position);
            open.readFully(bytes);
            String text = new String(bytes, StandardCharsets.ISO_8859_1);
            String complete = text.substring(0, text.lastIndexOf('\n') + 1);
            position += complete.length();
            if (position >= MAX_BYTES) {
                open.setLength(0);
                position = 0;
            }
            return complete.lines().toList();
        }
    }

    private static Optional<String> crashOf(String result, List<String> words) {
        return Optional.of(words.size() > 2 ? "status " + words.get(2) : "result " + result)
                .filter(text -> !result.equals("success"));
    }

    private static Duration since(Optional<Duration> earlier, Duration time) {
        return earlier.map(time::minus).orElse(Duration.ZERO);
    }

    static Duration sinceBoot(ManagedService group) throws IOException {
        return timeIn(Files.readString(group.path("/proc/uptime")));
    }

    /** The first word is the seconds since the boot. */
    private static Duration timeIn(String line) {
        Double seconds = Doubles.tryParse(line.strip().replaceFirst(" .*", ""));
        return seconds == null ? Duration.ZERO : Duration.ofMillis(Math.round(seconds * 1000));
    }
}
