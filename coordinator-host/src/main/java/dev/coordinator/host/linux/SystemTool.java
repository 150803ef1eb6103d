package dev.coordinator.host.linux;

import java.io.File;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Optional;

/**
 * Tool of the operating system with which coordctl starts and stops programs.
 *
 * <p>The caller's environment is meant for the program, and must not change how coordctl guards it. So a tool is taken
 * from the system's folders, and from the caller's {@code PATH} only if the system keeps it elsewhere.
 */
public enum SystemTool {
    BASH,
    FLOCK,
    GETENT,
    ID,
    SETSID,
    SH;

    private static final String SYSTEM_FOLDERS = "/usr/bin:/bin";

    public boolean isInstalled() {
        return find().isPresent();
    }

    /** The tool's file. If it is missing, this is its bare name, and starting it fails. */
    public String path() {
        return find().orElseGet(this::fileName);
    }

    String fileName() {
        return name().toLowerCase(Locale.ROOT);
    }

    /**
     * Prepares a process of this tool that inherits no variables. Many of them change what a shell does, for example
     * {@code SHELLOPTS}, {@code BASH_ENV} and exported functions.
     */
    public ProcessBuilder isolated(String... arguments) {
        List<String> command = new ArrayList<>(List.of(path()));
        command.addAll(List.of(arguments));
        ProcessBuilder builder = new ProcessBuilder(command);
        builder.environment().clear();
        builder.environment().put("PATH", searchPath());
        return builder;
    }

    private Optional<String> find() {
        return Arrays.stream(searchPath().split(File.pathSeparator))
                .map(folder -> (folder.isEmpty() ? "." : folder) + "/" + fileName())
                .filter(SystemTool::isProgram)
                .findFirst();
    }

    private static boolean isProgram(String file) {
        try {
            return Files.isRegularFile(Path.of(file)) && Files.isExecutable(Path.of(file));
        } catch (InvalidPathException notInThisCharset) {
            return false;
        }
    }

    private static String searchPath() {
        String callers = Objects.requireNonNullElse(System.getenv("PATH"), "");
        return callers.isEmpty() ? SYSTEM_FOLDERS : SYSTEM_FOLDERS + File.pathSeparator + callers;
    }
}
