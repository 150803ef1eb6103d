package dev.coordinator.host.linux;

import dev.coordinator.command.ExitStatus;
import java.io.File;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;

/** Tools and programs that this host must have. */
public final class HostInfo {

    private static final int NOT_FOUND = 127;
    private static final int NOT_EXECUTABLE = 126;

    private static final String AMBIENT = "CapAmb:";

    /** CAP_DAC_OVERRIDE and CAP_DAC_READ_SEARCH. */
    private static final long DAC_CAPABILITIES = 0b110;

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
        if (files.stream().noneMatch(HostInfo::mayExecute)) {
            throw new RunRejectedException(NOT_EXECUTABLE, files.getFirst() + " is not executable.");
        }
    }

    /** Where a program is looked for, given the value of {@code PATH}. An empty one means the current folder, and a missing one the system's. */
    public static String searchPath(String variable) {
        return variable.isEmpty() ? ":/bin:/usr/bin" : variable;
    }

    /** Whether a child may execute the file or enter the folder, as far as that is known. Java's own test ignores capabilities. */
    public static boolean mayExecute(Path path) {
        return Files.isExecutable(path) || passesOnFileCapability();
    }

    private static boolean passesOnFileCapability() {
        try {
            return Files.readAllLines(Path.of("/proc/self/status"), StandardCharsets.ISO_8859_1).stream()
                    .filter(line -> line.startsWith(AMBIENT))
                    .anyMatch(line -> (Long.parseUnsignedLong(
                                            line.substring(AMBIENT.length()).strip(), 16)
                                    & DAC_CAPABILITIES)
                            != 0);
        } catch (IOException unknown) {
            return false;
        }
    }

    private static Stream<Path> findOnPath(String program, String path) {
        return program.contains("/")
                ? Stream.of(Path.of(program))
                : Arrays.stream(path.split(File.pathSeparator, -1))
                        .map(directory -> Path.of(directory).resolve(program));
    }
}
