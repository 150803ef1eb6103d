package dev.coordinator.cli.bench;

import static net.bytebuddy.matcher.ElementMatchers.named;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.instrument.Instrumentation;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.jar.Attributes;
import java.util.jar.JarEntry;
import java.util.jar.JarOutputStream;
import java.util.jar.Manifest;
import net.bytebuddy.ByteBuddy;
import net.bytebuddy.agent.builder.AgentBuilder;
import net.bytebuddy.asm.Advice;
import net.bytebuddy.dynamic.ClassFileLocator;

/**
 * Java agent that notes when a node enters and leaves some methods, and writes these times to a file when the node stops. On
 * Linux, all processes read the same clock with {@link System#nanoTime}, so the times of several nodes can be compared.
 */
public final class CallTimeAgent {

    private static final String METHODS = "methods";
    private static final Queue<Mark> MARKS = new ArrayBlockingQueue<>(500_000);

    private CallTimeAgent() {}

    /** @param method as {@code package.Class#method} */
    record Mark(String method, boolean isReturn, long nanos) {

        static Mark parse(String line) {
            String[] words = line.split(" ", 3);
            return new Mark(words[0], Boolean.parseBoolean(words[1]), Long.parseLong(words[2]));
        }

        String line() {
            return method + " " + isReturn + " " + nanos;
        }
    }

    /** Puts the agent into a folder, and returns the option for Java that loads it. */
    static String install(Path folder, List<String> methods) throws IOException {
        Files.write(folder.resolve(METHODS), methods);
        Manifest manifest = new Manifest();
        Attributes attributes = manifest.getMainAttributes();
        attributes.put(Attributes.Name.MANIFEST_VERSION, "1.0");
        attributes.putValue("Premain-Class", CallTimeAgent.class.getName());
        attributes.put(
                Attributes.Name.CLASS_PATH,
                ByteBuddy.class
                        .getProtectionDomain()
                        .getCodeSource()
                        .getLocation()
                        .toString());
        Path jar = folder.resolve("agent.jar");
        try (JarOutputStream out = new JarOutputStream(Files.newOutputStream(jar), manifest)) {
            for (Class<?> type : CallTimeAgent.class.getNestMembers()) {
                out.putNextEntry(new JarEntry(type.getName().replace('.', '/') + ".class"));
                out.write(ClassFileLocator.ForClassLoader.read(type));
            }
        }
        return "-javaagent:" + jar + "=" + folder;
    }

    /** Returns the marks of a process that has stopped. */
    static List<Mark> marksOf(long process, Path folder) throws IOException {
        return Files.readAllLines(fileOf(process, folder)).stream()
                .map(Mark::parse)
                .toList();
    }

    private static Path fileOf(long process, Path folder) {
        return folder.resolve(process + ".marks");
    }

    public static void premain(String folder, Instrumentation instrumentation) throws IOException {
        AgentBuilder builder = new AgentBuilder.Default().disableClassFormatChanges();
        for (String method : Files.readAllLines(Path.of(folder, METHODS))) {
            String[] names = method.split("#", 2);
            builder = builder.type(named(names[0]))
                    .transform((type, description, loader, module, domain) ->
                            type.visit(Advice.to(Marking.class).on(named(names[1]))));
        }
        builder.installOn(instrumentation);
        Path file = fileOf(ProcessHandle.current().pid(), Path.of(folder));
        Runtime.getRuntime().addShutdownHook(new Thread(() -> write(file)));
    }

    private static void write(Path file) {
        try {
            Files.write(file, MARKS.stream().map(Mark::line).toList());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Called by the methods of the node. */
    public static void mark(String method, boolean isReturn) {
        MARKS.offer(new Mark(method, isReturn, System.nanoTime()));
    }

    /** The code that Byte Buddy copies into these methods. */
    static final class Marking {

        private Marking() {}

        @Advice.OnMethodEnter
        static void enter(@Advice.Origin("#t\\##m") String method) {
            mark(method, false);
        }

        @Advice.OnMethodExit
        static void exit(@Advice.Origin("#t\\##m") String method) {
            mark(method, true);
        }
    }
}
