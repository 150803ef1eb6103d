package dev.coordinator.testing;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Variables of a caller that change what an unprotected shell script does. No script of the product may notice them. */
public enum ShellSetting {
    OPTIONS,
    STARTUP_FILE,
    FUNCTIONS,
    POSIX_MODE,
    LIMITS,
    SHELL_VARIABLES,
    NAMES_OF_SCRIPT_VARIABLES,
    LOCALE,
    OTHER_TOOLS,
    EMPTY_PATH;

    private static final List<String> TOOLS = List.of(
            "bash",
            "cat",
            "dirname",
            "env",
            "flock",
            "grep",
            "kill",
            "mv",
            "readlink",
            "rm",
            "sed",
            "setsid",
            "sh",
            "sleep",
            "touch",
            "tr");

    /** All settings at once. The PATH has the other tools first, and then the folders of this process. */
    public static Map<String, String> all(Path folder) throws IOException {
        Map<String, String> variables = new TreeMap<>();
        for (ShellSetting setting : values()) {
            if (setting != EMPTY_PATH) {
                variables.putAll(setting.variables(folder));
            }
        }
        return variables;
    }

    /** Returns the variables, and creates the files that they name in this folder. */
    public Map<String, String> variables(Path folder) throws IOException {
        return switch (this) {
            case OPTIONS ->
                Map.of(
                        "SHELLOPTS", "allexport:errexit:keyword:monitor:noclobber:noglob:nounset:pipefail:xtrace",
                        "BASHOPTS", "failglob:nocasematch:nullglob:xpg_echo");
            case STARTUP_FILE -> {
                String file = Files.writeString(folder.resolve("startup.sh"), "echo startup file; exit 99\n")
                        .toString();
                yield Map.of("BASH_ENV", file, "ENV", file);
            }
            case FUNCTIONS ->
                Stream.concat(TOOLS.stream(), Stream.of("cd", "echo", "exec", "printf", "read", "set", "trap"))
                        .collect(Collectors.toMap(name -> "BASH_FUNC_" + name + "%%", name -> "() {  exit 99\n}"));
            case POSIX_MODE -> Map.of("POSIXLY_CORRECT", "1", "BASH_COMPAT", "3.1");
            case LIMITS -> Map.of("TMOUT", "0.000001", "FUNCNEST", "1", "EXECIGNORE", "*", "GLOBIGNORE", "*");
            case SHELL_VARIABLES ->
                Map.of(
                        "IFS", "0123456789/",
                        "CDPATH", "/usr:.",
                        "PS1", "> ",
                        "PS4", "$(exit 99)",
                        "BASH_XTRACEFD", "1",
                        "OPTIND", "7",
                        "OLDPWD", "/no such folder",
                        "SHLVL", "41",
                        "RANDOM", "4",
                        "EPOCHSECONDS", "0");
            case NAMES_OF_SCRIPT_VARIABLES ->
                Stream.of(
                                ("address coordctl_command coordctl_env coordctl_restore ending entry group java line lock name"
                                                + " now options program restore status tool unchanged COPROC PRIMARY_GUARD_AHEAD")
                                        .split(" ", -1))
                        .collect(Collectors.toMap(name -> name, name -> "the caller's " + name));
            case LOCALE -> Map.of("LC_ALL", "POSIX", "LANG", "tr_TR.UTF-8");
            case OTHER_TOOLS -> Map.of("PATH", otherTools(folder) + ":" + System.getenv("PATH"));
            case EMPTY_PATH -> Map.of("PATH", "");
        };
    }

    private static Path otherTools(Path folder) throws IOException {
        Path tools = Files.createDirectories(folder.resolve("other-tools"));
        for (String name : TOOLS) {
            Path tool = Files.writeString(tools.resolve(name), "#!/bin/sh\necho another " + name + "; exit 99\n");
            Files.setPosixFilePermissions(tool, PosixFilePermissions.fromString("rwxr-xr-x"));
        }
        return tools;
    }
}
