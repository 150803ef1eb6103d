package dev.coordinator.host.install;

import com.google.common.collect.Streams;
import dev.coordinator.command.Risk;
import dev.coordinator.common.io.DurableFiles;
import dev.coordinator.host.service.HostCommands;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.DirectoryNotEmptyException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.Optional;

/** Steps that change a host. Adding one only reads the host, and leaves out what is already true. */
final class HostPlan {

    static final String READABLE_BY_ALL = "rw-r--r--";
    static final String OWNER_ONLY = "rw-------";

    /** A service may take long to stop, and a crontab waits for its jobs. systemd has its own limits for both. */
    static final Duration COMMAND_LIMIT = Duration.ofHours(2);

    @FunctionalInterface
    interface HostAction {
        void run() throws IOException;
    }

    /** @param description begins with a verb: "Write /etc/…" */
    record HostStep(String description, HostAction action) {}

    private final Path root;
    private final HostCommands commands;
    private final List<HostStep> steps = new ArrayList<>();
    private final List<Risk> risks = new ArrayList<>();

    HostPlan(Path root, HostCommands commands) {
        this.root = root;
        this.commands = commands;
    }

    List<HostStep> steps() {
        return List.copyOf(steps);
    }

    /** Notes risks of its steps, which must be declared before the first one. */
    void risk(List<Risk> more) {
        risks.addAll(more);
    }

    List<Risk> risks() {
        return List.copyOf(risks);
    }

    void add(String description, HostAction action) {
        steps.add(new HostStep(description, action));
    }

    /** Adds an action to the beginning of the first step. */
    void beginWith(HostAction action) {
        HostStep first = steps.get(0);
        steps.set(0, new HostStep(first.description(), () -> {
            action.run();
            first.action().run();
        }));
    }

    void run(String description, String... command) {
        add(description, () -> commands.run(COMMAND_LIMIT, List.of(command)));
    }

    Path path(String absolute) {
        return root.resolve(absolute.substring(1));
    }

    /** Returns the entries of a folder that match a pattern such as {@code *.env}; none if it is missing. */
    List<String> list(String folder, String glob) throws IOException {
        if (!Files.isDirectory(path(folder))) {
            return List.of();
        }
        try (DirectoryStream<Path> entries = Files.newDirectoryStream(path(folder), glob)) {
            return Streams.stream(entries)
                    .map(entry -> Path.of(folder).resolve(entry.getFileName()).toString())
                    .sorted()
                    .toList();
        }
    }

    Optional<String> read(String file) throws IOException {
        return Files.isRegularFile(path(file))
                ? Optional.of(new String(Files.readAllBytes(path(file)), StandardCharsets.UTF_8))
                : Optional.empty();
    }

    /** The options that an installed unit gives to its command; none if it isn't installed. */
    List<String> optionsOf(HostUnit unit) throws IOException {
        return UnitSettings.wordsOf(
                read(unit.settingsFile()).orElse(""), unit.kind().optionsVariable());
    }

    /** Writes a file that all may read. Returns whether that is a change. */
    boolean write(String file, String content) throws IOException {
        return write(file, content.getBytes(StandardCharsets.UTF_8), READABLE_BY_ALL, Optional.empty());
    }

    /** @param owner empty: root. It may be a user that an earlier step creates */
    boolean write(String file, byte[] content, String permissions, Optional<String> owner) throws IOException {
        Path target = path(file);
        if (Files.isRegularFile(target, LinkOption.NOFOLLOW_LINKS)
                && Arrays.equals(Files.readAllBytes(target), content)
                && PosixFilePermissions.toString(Files.getPosixFilePermissions(target))
                        .equals(permissions)
                && (owner.isEmpty() || Files.getOwner(target).getName().equals(owner.get()))) {
            return false;
        }
        add("Write " + file, () -> {
            createFolder(parentOf(target));
            DurableFiles.writeAtomically(target, content, permissions);
            if (owner.isPresent()) {
                commands.run("chown", "--", owner.get(), target.toString());
            }
        });
        return true;
    }

    boolean link(String file, Path target) throws IOException {
        Path link = path(file);
        if (Files.isSymbolicLink(link) && Files.readSymbolicLink(link).equals(target)) {
            return false;
        }
        add("Link " + file + " to " + target, () -> {
            createFolder(parentOf(link));
            Files.deleteIfExists(link);
            Files.createSymbolicLink(link, target);
        });
        return true;
    }

    /** Removes a file, and the folder of a unit's drop-ins if that is empty then. Returns whether the file exists. */
    boolean remove(String file) {
        Path target = path(file);
        if (!Files.exists(target, LinkOption.NOFOLLOW_LINKS)) {
            return false;
        }
        add("Remove " + file, () -> {
            Files.deleteIfExists(target);
            if (parentOf(target).toString().matches(".*\\.(d|wants|requires)")) {
                removeIfEmpty(parentOf(target));
            }
        });
        return true;
    }

    private static void removeIfEmpty(Path folder) throws IOException {
        try {
            Files.deleteIfExists(folder);
        } catch (DirectoryNotEmptyException hasOtherDropIns) {
            // They are the operator's.
        }
    }

    /** The users of the units must pass through it, whatever the umask is. */
    private static void createFolder(Path folder) throws IOException {
        if (!Files.isDirectory(folder)) {
            createFolder(parentOf(folder));
            Files.setPosixFilePermissions(Files.createDirectory(folder), PosixFilePermissions.fromString("rwxr-xr-x"));
        }
    }

    private static Path parentOf(Path file) {
        return Objects.requireNonNull(file.getParent());
    }
}
