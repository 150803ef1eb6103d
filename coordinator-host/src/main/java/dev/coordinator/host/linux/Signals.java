package dev.coordinator.host.linux;

import dev.coordinator.time.Time;
import java.io.BufferedReader;
import java.io.IOException;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;

/**
 * Handlers for the signals of this process, in place of Java's own.
 *
 * <p>Java reserves QUIT; the launch script reports it instead.
 *
 * <p>Uses {@code sun.misc.Signal} by reflection: every JDK has it, but compilers warn about it.
 */
public final class Signals {

    /** The signals that end coordctl, and that programs know as a request to stop. */
    public static final Set<String> ENDING = Set.of("TERM", "INT", "QUIT");

    private static final Duration ECHO_TIME = Duration.ofSeconds(1);

    private static final List<String> NAMES = List.of("TERM", "INT", "HUP", "USR1", "USR2");
    private static final String QUIT = "QUIT";

    /** Sent to all processes of a terminal that changes its size, so it is only handled if it is the stop signal. */
    private static final String WINCH = "WINCH";

    private Signals() {}

    /**
     * Installs a handler that receives the name of each signal, on a thread of Java's.
     *
     * @param stopSignal asks the program to stop
     */
    public static void handle(Optional<String> stopSignal, Consumer<String> receiver, Time time) {
        Consumer<String> handler = withoutEchoes(receiver, time);
        if (!InheritedProcessState.ignoresSignal(number(QUIT))) {
            InheritedProcessState.quitReports().ifPresent(reports -> followQuits(reports, handler));
        }
        List<String> names = new ArrayList<>(NAMES);
        stopSignal.filter(WINCH::equals).ifPresent(names::add);
        try {
            Class<?> handlerType = Class.forName("sun.misc.SignalHandler");
            for (String name : names) {
                InvocationHandler call = (_, _, _) -> {
                    handler.accept(name);
                    return null;
                };
                Object each = Proxy.newProxyInstance(handlerType.getClassLoader(), new Class<?>[] {handlerType}, call);
                Object signal = signal(name);
                signal.getClass()
                        .getMethod("handle", signal.getClass(), handlerType)
                        .invoke(null, signal, each);
            }
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException("this Java does not support signal handlers", e);
        }
    }

    /** {@code timeout} signals its child and then its group. That must not count as a second request to stop, which kills. */
    static Consumer<String> withoutEchoes(Consumer<String> receiver, Time time) {
        Map<String, Long> firstNanos = new ConcurrentHashMap<>();
        return name -> {
            Long first = ENDING.contains(name) ? firstNanos.putIfAbsent(name, time.nanoTime()) : null;
            if (first == null || time.since(first).compareTo(ECHO_TIME) >= 0) {
                receiver.accept(name);
            }
        };
    }

    private static void followQuits(Path reports, Consumer<String> handler) {
        Thread.ofPlatform().daemon().name("coordctl-quit").start(() -> {
            try (BufferedReader lines = Files.newBufferedReader(reports, StandardCharsets.US_ASCII)) {
                while (lines.readLine() != null) {
                    handler.accept(QUIT);
                }
            } catch (IOException _) {
                return; // QUIT is ignored, as without the launch script.
            }
        });
    }

    /** Exit status for a process that a signal has ended, as shells define it. */
    public static int status(String name) {
        return 128 + number(name);
    }

    public static int number(String name) {
        try {
            Object signal = signal(name);
            return (int) signal.getClass().getMethod("getNumber").invoke(signal);
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException("this Java does not support signal handlers", e);
        }
    }

    private static Object signal(String name) throws ReflectiveOperationException {
        return Class.forName("sun.misc.Signal").getConstructor(String.class).newInstance(name);
    }
}
