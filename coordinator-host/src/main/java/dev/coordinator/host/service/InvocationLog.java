package dev.coordinator.host.service;

import com.google.common.base.Splitter;
import com.google.common.collect.Comparators;
import com.google.common.io.MoreFiles;
import com.google.common.primitives.Doubles;
import dev.coordinator.common.io.DurableFiles;
import dev.coordinator.host.service.PartRuns.PartRunEnd;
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
 * File in which a service logs its own starts and ends, through a drop-in in {@code /run}. systemd forgets the result of an
 * invocation when the next one begins, and its journal may be quiet or missing.
 *
 * <p>A line has the seconds since the boot, the event or systemd's result, and any exit status:
 *
 * <pre>
 * 19.00 started
 * 20.00 exit-code 3
 * 21.00 started
 * 22.00 stopped 143
 * </pre>
 */
public final class InvocationLog implements InvocationSource {

    private static final String STARTED = "started";
    private static final String STOPPED = "stopped";
    private static final int MAX_BYTES = 64 * 1024;

    /** Shell script before each start. It does nothing unless a coordctl has created the log. */
    private static final String BEFORE_START = """
            test -e {log} || exit 0; read now rest </proc/uptime; echo "$now started" >>{log}""";

    /**
     * Shell script after each end, with the name of the unit in {@code $0}. It also needs an open gate. If systemd has a job to stop
     * or restart the unit, a failure is no crash, and is logged as "stopped".
     */
    private static final String AFTER_END = """
            test -e {log} -a -e {gate} || exit 0; read now rest </proc/uptime; result=$SERVICE_RESULT;
            test "$result" = success || case $({systemctl} list-jobs --no-legend -- "$0") in *" stop "*|*" restart "*) result=stopped;; esac;
            echo "$now $result $EXIT_STATUS" >>{log}""";

    private final String unit;
    private final ManagedService group;
    private final Path file;
    private final HostCommands commands;
    private boolean isLoaded;
    private long position;
    private Optional<Duration> startedAt = Optional.empty();
    private Optional<Duration> endedAt = Optional.empty();

    InvocationLog(String unit, ManagedService group, HostCommands commands) {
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
        String text = dropInText();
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

    private String dropInText() {
        return """
                # Tells coordctl how each run has ended. Remove it with coordctl uninstall.
                [Service]
                ExecStartPre=%s
                ExecStopPost=%s %%n
                """.formatted(asUnitCommand(BEFORE_START), asUnitCommand(AFTER_END));
    }

    /** With the prefix -, systemd ignores a failure. With +, the script runs as root, outside the sandbox of the service. */
    private String asUnitCommand(String script) {
        String escaped = script.replace("$", "$$").replace("\n", " \\\n  ");
        return "-+/bin/sh -c '"
                + escaped.replace("{log}", fileName())
                        .replace("{gate}", group.gate().lease())
                        .replace("{systemctl}", commands.find("systemctl").orElse("systemctl"))
                + "'";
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
    public synchronized InvocationReading read() throws IOException {
        if (!Files.exists(file)) {
            return new InvocationReading(List.of(), Duration.ZERO, Duration.ZERO);
        }
        List<PartRunEnd> ended = new ArrayList<>();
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
                    ended.add(new PartRunEnd(since(startedAt, time), crashOf(event, words)));
                }
                startedAt = Optional.empty();
                endedAt = Optional.of(time);
            }
        }
        Duration now = sinceBoot(group);
        return new InvocationReading(ended, since(startedAt, now), Comparators.max(longestPause, since(endedAt, now)));
    }

    /** A line that is written while a long file is emptied is lost. */
    private List<String> newLines() throws IOException {
        try (RandomAccessFile open = new RandomAccessFile(file.toFile(), "rw")) {
            byte[] bytes = new byte[Math.clamp(open.length() - position, 0, MAX_BYTES)];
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
        if (result.equals("success")) {
            return Optional.empty();
        }
        return Optional.of(words.size() > 2 ? "status " + words.get(2) : "result " + result);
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
