package dev.coordinator.testing;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Named;

/** Runner of {@code clients/conformance/state-directory.txt}, for the Java client and for {@code coordctl run}. */
public final class StateDirectoryCases {

    /** Starts a process of instance {@code a} of pool {@code p}; empty if it fails because another one lives. */
    public interface Starter {
        Optional<Started> start(Path root, Path bootId, Path mountTable, Consumer<String> warnings);
    }

    /** A process that has started. {@code end} is safe to repeat. */
    public record Started(long incarnation, List<Long> supersedes, Runnable register, Runnable end) {}

    /** Names of the files in the directory of the pool. */
    public record Layout(List<String> locks, String record, String unfinishedRecord) {}

    private final Starter starter;
    private final Layout layout;
    private final Path folder;
    private final Path bootId;
    private final Path mountTable;
    private final Map<String, Started> processes = new HashMap<>();
    private final Map<Long, String> names = new HashMap<>();
    private Path root;

    public StateDirectoryCases(Path folder, Layout layout, Starter starter) {
        this.starter = starter;
        this.layout = layout;
        this.folder = folder;
        this.bootId = folder.resolve("boot");
        this.mountTable = folder.resolve("mounts");
        this.root = folder.resolve("state");
    }

    /** Returns the steps of each case. */
    public static Stream<Named<List<String>>> all() throws IOException {
        String text = Files.readString(Path.of("..", "clients", "conformance", "state-directory.txt"));
        return Stream.of(text.split("\ncase ", -1))
                .skip(1)
                .map(each -> each.strip().lines().toList())
                .map(lines -> Named.of(lines.get(0), lines.subList(1, lines.size())));
    }

    /** Writes a boot id, and a mount table in which every file system is local. */
    public static void writeKernelFiles(Path bootId, Path mountTable) throws IOException {
        Files.writeString(bootId, "first");
        writeMounts(mountTable, List.of("ext4"));
    }

    public void check(List<String> steps) throws IOException {
        writeKernelFiles(bootId, mountTable);
        try {
            for (String step : steps) {
                List<String> sides = List.of(step.split(" -> ", -1));
                List<String> words = List.of(sides.get(0).split(" ", -1));
                if (words.get(0).equals("start")) {
                    assertThat(start(words.get(1))).as(step).isEqualTo(sides.get(1));
                } else {
                    execute(words.get(0), words.subList(1, words.size()));
                }
            }
        } finally {
            processes.values().forEach(process -> process.end().run());
        }
    }

    private String start(String name) {
        List<String> warnings = new ArrayList<>();
        Optional<Started> started = starter.start(root, bootId, mountTable, warnings::add);
        if (started.isEmpty()) {
            return "fails";
        }
        processes.put(name, started.get());
        names.put(started.get().incarnation(), name);
        String dead = started.get().supersedes().stream().map(names::get).collect(Collectors.joining(" "));
        return "supersedes " + (dead.isEmpty() ? "none" : dead) + (warnings.isEmpty() ? "" : ", warns");
    }

    private void execute(String verb, List<String> arguments) throws IOException {
        String argument = String.join(" ", arguments);
        switch (verb) {
            case "register" ->
                Objects.requireNonNull(processes.get(argument)).register().run();
            case "end" -> Objects.requireNonNull(processes.get(argument)).end().run();
            case "copy" -> copy();
            case "record" -> damageRecord(argument);
            case "lock" -> replaceLocks(argument);
            case "block" -> block(argument);
            case "boot" -> Files.writeString(bootId, argument);
            case "mounts" -> writeMounts(mountTable, arguments);
            case "subvolume" ->
                Files.writeString(
                        mountTable,
                        Files.readString(mountTable, ISO_8859_1).replaceAll(" \\d+:\\d+ ", " 999:2 "),
                        ISO_8859_1);
            default -> throw new IllegalArgumentException("unknown step " + verb);
        }
    }

    private void copy() throws IOException {
        Path copy = folder.resolve("copy");
        Path target = Files.createDirectories(copy.resolve("p.d"));
        try (Stream<Path> files = Files.list(root.resolve("p.d"))) {
            for (Path file : files.filter(Files::isRegularFile).toList()) {
                Files.copy(file, target.resolve(file.getFileName()));
            }
        }
        root = copy;
    }

    private void damageRecord(String how) throws IOException {
        Path record = file(layout.record());
        byte[] whole = Files.readAllBytes(record);
        Files.delete(record);
        String text = new String(whole, ISO_8859_1);
        switch (how) {
            case "directory" -> Files.createDirectory(record);
            case "empty" -> Files.createFile(record);
            case "truncated" -> Files.writeString(record, text.substring(0, text.length() - 2));
            case "zeros" -> Files.write(record, new byte[whole.length]);
            case "changed" -> {
                whole[text.indexOf('\n', text.indexOf("\nruns ") + 1) - 1] ^= 1; // another digit
                Files.write(record, whole);
            }
            default -> throw new IllegalArgumentException("unknown damage " + how);
        }
    }

    private void replaceLocks(String how) throws IOException {
        for (String name : layout.locks()) {
            Path copy = Files.copy(file(name), folder.resolve(name));
            Files.delete(file(name));
            if (how.equals("copied")) {
                Files.move(copy, file(name));
            }
        }
    }

    private void block(String what) throws IOException {
        switch (what) {
            case "directory" -> Files.createFile(root);
            case "lock" -> Files.createDirectories(file(layout.locks().get(0)));
            case "record" ->
                Files.createDirectories(file(layout.unfinishedRecord()).resolve("not-empty"));
            default -> throw new IllegalArgumentException("can't block " + what);
        }
    }

    private Path file(String name) {
        return root.resolve("p.d").resolve(name);
    }

    private static void writeMounts(Path mountTable, List<String> types) throws IOException {
        List<String> lines = new ArrayList<>();
        for (String line : Files.readAllLines(Path.of("/proc/self/mountinfo"), ISO_8859_1)) {
            List<String> fields = List.of(line.split(" ", -1)).subList(0, 5);
            for (String lower : types.subList(0, types.size() - 1)) {
                lines.add("9999%s %s 999:1 / %s rw - %s none rw"
                        .formatted(fields.get(0), fields.get(1), fields.get(4), lower));
            }
            lines.add(String.join(" ", fields) + " rw - " + types.get(types.size() - 1) + " none rw");
        }
        Files.write(mountTable, lines, ISO_8859_1);
    }
}
