package dev.coordinator.system.faults;

import java.io.IOException;
import java.io.InputStream;
import java.lang.ref.Reference;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Objects;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.jar.JarEntry;
import java.util.jar.JarOutputStream;
import java.util.jar.Manifest;

/** Java agent that keeps the heap of a node almost full while a file exists, as a leak would. */
public final class HeapFiller {

    /** What remains for the node. */
    private static final long FREE_BYTES = 8 << 20;

    /** Objects that live long enough to reach the old part of the heap, and then are garbage. */
    private static final int CHURNED = 30_000;

    private HeapFiller() {}

    /** Writes the agent's jar. Returns the JVM option with which {@code flag} switches it on. */
    static String option(Path jar, Path flag) throws IOException {
        Manifest manifest = new Manifest();
        manifest.getMainAttributes().putValue("Manifest-Version", "1.0");
        manifest.getMainAttributes().putValue("Premain-Class", HeapFiller.class.getName());
        String name = HeapFiller.class.getName().replace('.', '/') + ".class";
        try (JarOutputStream out = new JarOutputStream(Files.newOutputStream(jar), manifest);
                InputStream code = Objects.requireNonNull(HeapFiller.class.getResourceAsStream("/" + name))) {
            out.putNextEntry(new JarEntry(name));
            code.transferTo(out);
        }
        return "-javaagent:" + jar + "=" + flag;
    }

    public static void premain(String flag) {
        var _ = Executors.newSingleThreadScheduledExecutor(task -> {
                    Thread thread = new Thread(task, "heap-filler");
                    thread.setDaemon(true);
                    return thread;
                })
                .scheduleWithFixedDelay(() -> fillWhile(Path.of(flag)), 0, 100, TimeUnit.MILLISECONDS);
    }

    private static void fillWhile(Path flag) {
        if (!Files.exists(flag)) {
            return;
        }
        Object[] leak = {};
        for (int round = 0; round < 2; round++) {
            System.gc();
            while (freeBytes() > FREE_BYTES) {
                for (int i = 0; i < 1_000; i++) {
                    leak = new Object[] {leak};
                }
            }
        }
        Object[] churned = new Object[CHURNED];
        try {
            while (Files.exists(flag)) {
                Arrays.setAll(churned, each -> new byte[100]);
            }
        } finally {
            Reference.reachabilityFence(leak);
        }
    }

    private static long freeBytes() {
        Runtime runtime = Runtime.getRuntime();
        return runtime.maxMemory() - runtime.totalMemory() + runtime.freeMemory();
    }
}
