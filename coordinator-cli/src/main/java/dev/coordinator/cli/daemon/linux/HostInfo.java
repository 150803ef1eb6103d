package dev.coordinator.cli.daemon.linux;

import dev.coordinator.cli.command.ExitStatus;
import java.io.File;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;

/** Tools and programs that this host must have. */
public final class HostInfo {

    private static final int NOT_FOUND = 127;
    private static final int NOT_EXECUTABLE = 126;

    private HostInfo() {}

    /** Requires a clock that counts suspensions of the machine, and the tools for hooks and the state directory. */
    public static void requireTools() {
        if (!Files.isReadable(Path.of("/proc/uptime"))) {
            throw new RunRejectedException(
                    ExitStatus.FAILED, "'coordctl run' needs Linux with a readable /proc/uptime.");
        }
        requireTools(List.of(SystemTool.BASH, SystemTool.FLOCK, SystemTool.SH));
    }

    public static void requireTools(List<SystemTool> tools) {
        List<String> missing = tools.stream()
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
    public static void requireProgram(String program, String path) {
        List<Path> files =
                findOnPath(program, path).filter(Files::isRegularFile).toList();
        if (files.isEmpty()) {
            throw new RunRejectedException(NOT_FOUND, "The program '" + program + "' was not found.");
        }
        if (files.stream().noneMatch(Files::isExecutable)) {
            throw new RunRejectedException(NOT_EXECUTABLE, files.get(0) + " is not executable.");
        }
    }

    private static Stream<Path> findOnPath(String program, String path) {
        return program.contains("/")
                ? Stream.of(Path.of(program)).filter(Files::exists)
                : Arrays.stream(path.split(File.pathSeparator, -1))
                        .map(directory -> Path.of(directory).resolve(program))
                        .filter(Files::exists);
    }
}
