package dev.coordinator.cli.run;

import dev.coordinator.cli.command.ExitStatus;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.UUID;
import java.util.stream.Stream;

/** Properties of this host: required tools, and its identity. */
final class HostInfo {

    private static final int NOT_FOUND = 127;
    private static final int NOT_EXECUTABLE = 126;

    private HostInfo() {}

    /** Requires the tools of the watchdog script, and a clock that counts suspensions of the machine. */
    static void requireTools() {
        if (!Files.isReadable(Path.of("/proc/uptime"))) {
            throw new RunRejectedException(
                    ExitStatus.FAILED, "'coordctl run' needs Linux with a readable /proc/uptime.");
        }
        List<String> missing = Stream.of(SystemTool.BASH, SystemTool.SETSID, SystemTool.FLOCK, SystemTool.SH)
                .filter(tool -> !tool.isInstalled())
                .map(SystemTool::fileName)
                .toList();
        if (!missing.isEmpty()) {
            throw new RunRejectedException(
                    ExitStatus.FAILED,
                    "'coordctl run' needs " + String.join(", ", missing) + " on the PATH (packages bash, util-linux).");
        }
    }

    /** Requires the program now, rather than when this instance becomes primary. */
    static void requireProgram(String program, String path) {
        List<Path> files =
                findOnPath(program, path).filter(Files::isRegularFile).toList();
        if (files.isEmpty()) {
            throw new RunRejectedException(NOT_FOUND, "The program '" + program + "' was not found.");
        }
        if (files.stream().noneMatch(Files::isExecutable)) {
            throw new RunRejectedException(NOT_EXECUTABLE, files.get(0) + " is not executable.");
        }
    }

    /**
     * Identity of this host, by which a state file from another machine is detected. If it changes, only a quick
     * restart is lost.
     */
    static String name() {
        return name(Path.of("/"));
    }

    /** Reads the identity from the files below {@code root}. */
    static String name(Path root) {
        return read(root.resolve("proc/sys/kernel/hostname")) + "/" + machineId(root);
    }

    /**
     * Returns the machine id if systemd has started the system and maintains it. A container has none, or that of its
     * image, which all containers of the image share: there the boot id identifies the machine until its next boot.
     */
    private static String machineId(Path root) {
        String id = Files.isDirectory(root.resolve("run/systemd/system")) ? read(root.resolve("etc/machine-id")) : "";
        String boot = read(root.resolve("proc/sys/kernel/random/boot_id"));
        return Stream.of(id, boot)
                .filter(known -> !known.isEmpty())
                .findFirst()
                .orElseGet(() -> "unknown " + UUID.randomUUID());
    }

    private static Stream<Path> findOnPath(String program, String path) {
        return program.contains("/")
                ? Stream.of(Path.of(program)).filter(Files::exists)
                : Arrays.stream(path.split(File.pathSeparator, -1))
                        .map(directory -> Path.of(directory).resolve(program))
                        .filter(Files::exists);
    }

    private static String read(Path file) {
        try {
            return Files.readString(file).strip();
        } catch (IOException e) {
            return "";
        }
    }
}
