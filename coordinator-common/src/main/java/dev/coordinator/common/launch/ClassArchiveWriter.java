package dev.coordinator.common.launch;

import com.sun.management.OperatingSystemMXBean;
import dev.coordinator.common.io.ProcessUser;
import dev.coordinator.time.Time;
import java.io.IOException;
import java.io.InputStream;
import java.lang.management.ManagementFactory;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Program that writes a class data sharing (CDS) archive for its own Java, class path and options. Its
 * classes are loaded and linked ahead of time, as in Java's AOT cache.
 *
 * <p>The classes come from a list in a jar instead of a training run, so no code of the product runs, and no port is opened.
 */
public final class ClassArchiveWriter {

    /** Writing takes up to 450 MiB. An archive that was not requested must not cost another process its memory. */
    private static final long MIN_MEMORY_BYTES = 600L << 20;

    private static final long MIN_DISK_BYTES = 1L << 30;

    static final String AUTOMATIC = "automatic";

    private ClassArchiveWriter() {}

    /**
     * Arguments: the resource that lists the classes, the archive, and how the writer was started. That is {@code
     * automatic}, or {@code requested} and the start of the paths of the archives that this one replaces.
     */
    public static void main(String[] arguments) throws InterruptedException {
        Path archive = Path.of(arguments[1]);
        try {
            if (arguments[2].equals(AUTOMATIC)) {
                writeAutomatically(arguments[0], archive);
            } else {
                write(arguments[0], archive);
                if (arguments.length > 3) {
                    ClassArchiveCache.deleteOthers(archive, arguments[3]);
                }
            }
        } catch (IOException failed) {
            System.err.println(failed);
            System.exit(1);
        }
    }

    /** No terminal shows the output of this process, so a failure goes into the log next to the archive. */
    private static void writeAutomatically(String resource, Path archive) throws IOException, InterruptedException {
        dieFirstWithoutMemory();
        Path folder = archive.toAbsolutePath().resolveSibling("");
        if (!FolderAccess.of(folder).isExclusive(ProcessUser.effectiveId())) {
            throw new IOException("other users can write " + folder);
        }
        try {
            ClassArchiveCache.makeRoomFor(archive, Time.system().instant());
            requireRoom(folder);
            ClassArchiveCache.recordJars(archive, System.getProperty("java.class.path"));
            write(resource, archive);
        } catch (IOException failed) {
            Files.writeString(
                    ClassArchiveCache.logOf(archive),
                    failed + "\n",
                    StandardOpenOption.APPEND,
                    LinkOption.NOFOLLOW_LINKS);
            throw failed;
        }
    }

    /** If memory runs out, the kernel ends this process and its child before any other. */
    private static void dieFirstWithoutMemory() {
        try {
            Files.writeString(Path.of("/proc/self/oom_score_adj"), "1000");
        } catch (IOException readOnly) {
            // The check of the free memory remains.
        }
    }

    private static void requireRoom(Path folder) throws IOException {
        long memory = availableMemory();
        long disk = Files.getFileStore(folder).getUsableSpace();
        if (memory < MIN_MEMORY_BYTES || disk < MIN_DISK_BYTES) {
            throw new IOException("needs %d MiB of free memory and %d MiB on disk, but has %d and %d"
                    .formatted(MIN_MEMORY_BYTES >> 20, MIN_DISK_BYTES >> 20, memory >> 20, disk >> 20));
        }
    }

    /** Java knows the limit of a control group, but takes the kernel's caches for used memory. */
    private static long availableMemory() throws IOException {
        OperatingSystemMXBean system = ManagementFactory.getPlatformMXBean(OperatingSystemMXBean.class);
        String ofMachine = Files.readString(Path.of("/proc/meminfo"));
        long available = bytes("MemAvailable", ofMachine);
        boolean isLimited = system.getTotalMemorySize() < bytes("MemTotal", ofMachine);
        return isLimited ? Math.min(available, system.getFreeMemorySize()) : available;
    }

    private static long bytes(String name, String memoryInfo) {
        Matcher line = Pattern.compile(name + ": +([0-9]+) kB").matcher(memoryInfo);
        return line.find() ? Long.parseLong(line.group(1)) << 10 : 0;
    }

    /** The archive appears complete or not at all, also after a power cut: Java crashes on a damaged one. */
    private static void write(String resource, Path archive) throws IOException, InterruptedException {
        Path list = Path.of(archive + ".list");
        Path draft = Path.of(archive + ".new");
        try (FileChannel lock = FileChannel.open(
                list, StandardOpenOption.CREATE, StandardOpenOption.WRITE, LinkOption.NOFOLLOW_LINKS)) {
            if (lock.tryLock() == null) {
                throw new IOException("another process is writing " + archive);
            }
            try {
                lock.truncate(0);
                Channels.newOutputStream(lock).write(classList(resource));
                dump(list, draft);
                finish(draft);
                Files.deleteIfExists(archive);
                recordSize(Path.of(archive + ".size"), Files.size(draft));
                Files.move(draft, archive, StandardCopyOption.ATOMIC_MOVE);
            } finally {
                Files.deleteIfExists(draft);
                Files.deleteIfExists(list);
            }
        }
    }

    /** The launch scripts load no archive that has another size than this record, or was changed after it. */
    private static void recordSize(Path record, long bytes) throws IOException {
        Files.deleteIfExists(record);
        Files.writeString(record, bytes + "\n", StandardOpenOption.CREATE_NEW);
        finish(record);
    }

    private static void finish(Path file) throws IOException {
        Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("r--r--r--"));
        try (FileChannel content = FileChannel.open(file)) {
            content.force(true);
        }
    }

    private static byte[] classList(String resource) throws IOException {
        try (InputStream in = ClassLoader.getSystemResourceAsStream(resource)) {
            if (in == null) {
                throw new IOException("no jar contains " + resource);
            }
            return in.readAllBytes();
        }
    }

    private static void dump(Path list, Path draft) throws IOException, InterruptedException {
        List<String> command = new ArrayList<>();
        command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
        command.addAll(ManagementFactory.getRuntimeMXBean().getInputArguments());
        command.addAll(
                List.of("-Xlog:disable", "-Xshare:dump", "-XX:+AOTClassLinking", "-XX:SharedClassListFile=" + list));
        command.addAll(List.of("-XX:SharedArchiveFile=" + draft, "-cp", System.getProperty("java.class.path")));
        Process java = new ProcessBuilder(command).redirectErrorStream(true).start();
        String output = new String(java.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        if (java.waitFor() != 0 || !Files.exists(draft)) {
            throw new IOException("Java exited with " + java.exitValue() + ": " + output.strip());
        }
    }
}
