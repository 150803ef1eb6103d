package dev.coordinator.testing;

import static java.lang.foreign.ValueLayout.ADDRESS;
import static java.lang.foreign.ValueLayout.JAVA_INT;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemorySegment;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.extension.Extension;

/**
 * Extension for all tests: resets what the test's JVM inherited from the shell and would pass on to the programs that a
 * test starts. After {@code nohup mvn verify &}, for example, they would all ignore Ctrl-C. JUnit finds it by its
 * service file. The variables of the environment are reset in the root {@code pom.xml}.
 */
public final class InheritedState implements Extension {

    private static final Path STATUS = Path.of("/proc/self/status");

    /** HUP, INT, QUIT, USR1, PIPE and TERM. */
    private static final List<Integer> SIGNALS = List.of(1, 2, 3, 10, 13, 15);

    private static final int USUAL_UMASK = 022;

    public InheritedState() {
        try {
            createHome();
            if (Files.exists(STATUS)) {
                List<String> status = Files.readAllLines(STATUS, StandardCharsets.ISO_8859_1);
                field(status, "SigIgn").ifPresent(mask -> stopIgnoring(Long.parseUnsignedLong(mask, 16)));
                field(status, "Umask").ifPresent(mask -> resetUmask(Integer.parseInt(mask, 8)));
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Maven gives the tests a HOME in the build's folder. */
    private static void createHome() throws IOException {
        String home = System.getenv("HOME");
        if (home != null && Path.of(home).endsWith("target/home")) {
            Files.createDirectories(Path.of(home));
        }
    }

    /**
     * A child inherits an ignored signal, but not a handler. So a handler without an effect keeps this JVM immune, as
     * the user asked, and gives its children the default. Java refuses to handle a signal that is ignored.
     */
    private static void stopIgnoring(long ignored) {
        for (int signal : SIGNALS) {
            if ((ignored >>> (signal - 1) & 1) == 1) {
                call("signal", FunctionDescriptor.of(ADDRESS, JAVA_INT, ADDRESS), signal, symbol("getpid"));
            }
        }
    }

    private static void resetUmask(int umask) {
        if (umask != USUAL_UMASK) {
            call("umask", FunctionDescriptor.of(JAVA_INT, JAVA_INT), USUAL_UMASK);
        }
    }

    @SuppressWarnings("restricted")
    private static void call(String function, FunctionDescriptor signature, Object... arguments) {
        try {
            Linker.nativeLinker().downcallHandle(symbol(function), signature).invokeWithArguments(arguments);
        } catch (Throwable e) {
            throw new IllegalStateException(function + " has failed", e);
        }
    }

    private static MemorySegment symbol(String function) {
        return Linker.nativeLinker().defaultLookup().findOrThrow(function);
    }

    private static Optional<String> field(List<String> status, String name) {
        return status.stream()
                .filter(line -> line.startsWith(name + ":"))
                .map(line -> line.substring(name.length() + 1).strip())
                .findFirst();
    }
}
