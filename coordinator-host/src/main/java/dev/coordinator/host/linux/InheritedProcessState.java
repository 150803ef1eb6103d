package dev.coordinator.host.linux;

import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;

/**
 * State that coordctl inherited from its caller and that Java or the launch script changes: the locale, options for Java,
 * ignored signals, the limit of open files, and arguments that are not valid text. Programs get the original state. The launch script passes it
 * in system properties and variables.
 */
public final class InheritedProcessState {

    /** Set by the units of {@code deploy/systemd}. */
    public static final String UNIT_VARIABLE = "COORDCTL_SHIPPED_UNIT";

    private static final String LOCALE = "LC_ALL";
    private static final List<String> JAVA_VARIABLES =
            List.of("JAVA_TOOL_OPTIONS", "JDK_JAVA_OPTIONS", "_JAVA_OPTIONS");
    private static final String ORIGINAL_PREFIX = "COORDCTL_CALLER_";
    private static final String ARGUMENT_PREFIX = "COORDCTL_ARGUMENT_";
    private static final Charset SYSTEM_CHARSET = Charset.forName(System.getProperty("sun.jnu.encoding", "UTF-8"));
    private static final char REPLACEMENT = '\uFFFD';
    private static final int SIGNALS = 31;
    private static final int KILL = 9;
    private static final int STOP = 19;

    private InheritedProcessState() {}

    /** Restores the variables that the launch script has changed for Java, and removes those that only fit coordctl. */
    public static void restoreEnvironment(Map<String, String> environment) {
        for (String name : JAVA_VARIABLES) {
            String original = environment.remove(ORIGINAL_PREFIX + name);
            if (original != null) {
                environment.put(name, original);
            }
        }
        restoreLocale(environment);
        environment.remove(UNIT_VARIABLE);
        hiddenArgumentNames().forEach(environment::remove);
        // With the id of coordctl, a program would not use the watchdog of its unit: see ProgramNotifications.
        environment.remove("WATCHDOG_PID", Long.toString(ProcessHandle.current().pid()));
    }

    /** Returns the caller's arguments. The launch script passes them in variables if a check could find them in the list of processes. */
    public static String[] arguments(String[] ofJava) {
        List<String> names = hiddenArgumentNames();
        return names.isEmpty() ? ofJava : names.stream().map(System::getenv).toArray(String[]::new);
    }

    private static List<String> hiddenArgumentNames() {
        List<String> names = new ArrayList<>();
        for (int index = 0; index < Integer.getInteger("coordctl.arguments", 0); index++) {
            names.add(ARGUMENT_PREFIX.concat(Integer.toString(index)));
        }
        return names;
    }

    private static void restoreLocale(Map<String, String> environment) {
        String locale = System.getProperty("coordctl.lc_all");
        if (locale == null) {
            return;
        }
        if (locale.startsWith("=")) {
            environment.put(LOCALE, locale.substring(1));
        } else {
            environment.remove(LOCALE);
        }
    }

    static boolean ignoresSignal(int signal) {
        String mask = System.getProperty("coordctl.ignored", "");
        return !mask.isEmpty() && ((Long.parseUnsignedLong(mask, 16) >>> (signal - 1)) & 1) == 1;
    }

    /** Numbers of the signals that the caller ignores. */
    public static IntStream ignoredSignals() {
        return IntStream.rangeClosed(1, SIGNALS)
                .filter(signal -> signal != KILL && signal != STOP && ignoresSignal(signal));
    }

    /** The caller's soft limit of open files, which Java has raised; empty without the launch script. */
    public static Optional<String> openFilesLimit() {
        return Optional.ofNullable(System.getProperty("coordctl.files")).filter(limit -> limit.matches("[0-9]{1,9}"));
    }

    /** Whether a unit of {@code deploy/systemd} protects coordctl from the OOM killer. Any other score is meant for the program. */
    public static boolean hasOomScoreOfUnit() {
        try {
            return System.getenv(UNIT_VARIABLE) != null
                    && Files.readString(Path.of("/proc/self/oom_score_adj"))
                            .strip()
                            .equals("-500");
        } catch (IOException noScore) {
            return false;
        }
    }

    /** Encodes a text as Java does with arguments and file names. */
    public static byte[] encode(String text) {
        return text.getBytes(SYSTEM_CHARSET);
    }

    /** Returns the bytes of a command. If Java has lost some, they come from the last arguments of this process. */
    public static List<byte[]> rawArguments(List<String> command) {
        List<byte[]> encoded =
                command.stream().map(InheritedProcessState::encode).toList();
        if (command.stream().noneMatch(word -> word.indexOf(REPLACEMENT) >= 0)) {
            return encoded;
        }
        try {
            List<String> words = argumentsAsLatin1();
            List<byte[]> last = words.subList(Math.max(0, words.size() - command.size()), words.size()).stream()
                    .map(word -> word.getBytes(StandardCharsets.ISO_8859_1))
                    .toList();
            List<String> read =
                    last.stream().map(word -> new String(word, SYSTEM_CHARSET)).toList();
            return read.equals(command) ? last : encoded;
        } catch (IOException _) {
            return encoded;
        }
    }

    private static List<String> argumentsAsLatin1() throws IOException {
        List<String> names = hiddenArgumentNames();
        if (names.isEmpty()) {
            return entriesOf("cmdline");
        }
        List<String> variables = entriesOf("environ");
        return names.stream()
                .flatMap(name -> variables.stream()
                        .filter(entry -> entry.startsWith(name + "="))
                        .map(entry -> entry.substring(name.length() + 1)))
                .toList();
    }

    private static List<String> entriesOf(String file) throws IOException {
        String all = Files.readString(Path.of("/proc/self", file), StandardCharsets.ISO_8859_1);
        List<String> entries = Arrays.asList(all.split("\0", -1));
        return entries.subList(0, entries.size() - 1);
    }

    /** File to which the launch script writes a line for each QUIT signal; empty without the launch script. */
    static Optional<Path> quitReports() {
        return Optional.ofNullable(System.getProperty("coordctl.quits"))
                .map(number -> Path.of("/proc/self/fd", number));
    }
}
