package dev.coordinator.server.node.setup;

import static dev.coordinator.server.node.command.CommandException.usage;

import com.google.protobuf.ByteString;
import dev.coordinator.common.io.DurableFiles;
import dev.coordinator.server.config.ConfigurationLoader;
import dev.coordinator.server.config.ConfigurationText;
import dev.coordinator.server.config.NodeConfiguration;
import dev.coordinator.server.node.command.CommandException;
import dev.coordinator.server.node.runtime.AccessFactory;
import dev.coordinator.time.Time;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/**
 * Files that {@code configure} writes: the configuration, and beside it certificates and access rules. All are checked
 * when they are added, and written at the end. A link stays a link.
 */
final class ConfigurationFolder {

    /** @param kept what to call the previous content, of which a copy is kept; empty: no copy */
    private record PendingFile(Path file, ByteString bytes, String permissions, String kept) {

        static PendingFile copy(Path from, Path to, String permissions, String kept) throws IOException {
            return new PendingFile(target(to), ByteString.copyFrom(Files.readAllBytes(from)), permissions, kept);
        }

        byte[] content() {
            return bytes.toByteArray();
        }
    }

    private final Path configFile;
    private final Path folder;
    private final boolean overwrite;
    private final List<PendingFile> pending = new ArrayList<>();

    /** @throws CommandException if the configuration is no regular file */
    ConfigurationFolder(Path configFile, boolean overwrite) throws IOException {
        target(configFile);
        this.configFile = configFile;
        this.folder = Objects.requireNonNull(configFile.getParent());
        this.overwrite = overwrite;
    }

    /** Adds copies of certificates and keys, and returns their folder. */
    Path addCertificates(Path from, List<String> names) throws IOException {
        Path to = folder.resolve("tls");
        for (String name : names) {
            String permissions = name.endsWith(".key") ? "rw-------" : "rw-r--r--";
            pending.add(PendingFile.copy(from.resolve(name), to.resolve(name), permissions, ""));
        }
        return to;
    }

    /** Checks an access file, adds copies of it and of the key files beside it, and returns the name of its copy. */
    Path addAccessFile(Path access, Time time) throws IOException {
        Path from = Objects.requireNonNull(access.toAbsolutePath().getParent());
        for (Path named : AccessFactory.requireFile(access, time)) {
            if (named.equals(access) || !named.startsWith(from)) {
                continue;
            }
            Path copy = folder.resolve(named.subpath(from.getNameCount(), named.getNameCount()))
                    .normalize();
            if (copy.startsWith(folder.normalize())) {
                addCopy("key file", named, copy);
            } else if (!Files.exists(copy)) {
                throw usage("--access: the node would look for " + named.normalize() + " at " + copy
                        + ". Put it beside the access file, or name it with an absolute path.");
            }
        }
        Path rules = folder.resolve("access.yaml");
        addCopy("access file", access, rules);
        return rules;
    }

    /** Adds an access file with this text, and returns its name. */
    Path addAccessRules(String text) throws IOException {
        Path rules = folder.resolve("access.yaml");
        PendingFile file = new PendingFile(target(rules), ByteString.copyFromUtf8(text), "rw-r-----", "access file");
        if (!overwrite && differs(file.file(), file.content())) {
            throw usage(rules + " exists. To use it, add --access " + rules + ". To replace it, use --overwrite.");
        }
        pending.add(file);
        return rules;
    }

    private void addCopy(String name, Path from, Path to) throws IOException {
        PendingFile copy = PendingFile.copy(from, to, "rw-r-----", name);
        if (!overwrite && differs(copy.file(), copy.content())) {
            throw usage(to + " exists, and differs from " + from + ". To replace it, use --overwrite.");
        }
        pending.add(copy);
    }

    /** Reads a configuration as the node would, without replacing the present one. */
    NodeConfiguration load(ConfigurationText text, Map<String, String> environment) throws IOException {
        // On a new machine, no relative path can name a file yet.
        boolean hasFolder = Files.isDirectory(folder);
        Path place = hasFolder ? folder : Files.createTempDirectory("coordinator-configure");
        Path draft = place.resolve(configFile.getFileName() + ".new");
        try {
            DurableFiles.writeAtomically(draft, text.yaml().getBytes(StandardCharsets.UTF_8), "rw-------");
            return ConfigurationLoader.load(draft, environment, List.of());
        } finally {
            DurableFiles.deleteRecursively(hasFolder ? draft : place);
        }
    }

    /** The certificates and access rules that were added, and that {@link #writeCopies} would change or create. */
    List<Path> outdatedCopies() throws IOException {
        List<Path> outdated = new ArrayList<>();
        for (PendingFile each : pending) {
            if (!Files.exists(each.file()) || differs(each.file(), each.content())) {
                outdated.add(each.file());
            }
        }
        return outdated;
    }

    /**
     * Writes all files, the configuration last.
     *
     * @param replaces whether a configuration exists that the operator has written or changed
     */
    void write(ConfigurationText text, boolean replaces, NodeUser user, PrintWriter out) throws IOException {
        writeCopies(user, out);
        createFolder(folder);
        Path file = target(configFile);
        byte[] content = text.yaml().getBytes(StandardCharsets.UTF_8);
        if (!replaces) {
            DurableFiles.writeAtomically(file, content, "rw-r--r--");
        } else if (keepPrevious("configuration, with its comments,", file, content, out)) {
            rewrite(file, content);
        }
    }

    /** Writes the certificates and access rules that were added. */
    void writeCopies(NodeUser user, PrintWriter out) throws IOException {
        for (PendingFile each : pending) {
            // A link may lead to the source, or to the files of a tool that renews them.
            if (Files.exists(each.file())
                    && !differs(each.file(), each.content())
                    && !each.file().startsWith(folder)) {
                continue;
            }
            if (!each.kept().isEmpty()) {
                keepPrevious(each.kept(), each.file(), each.content(), out);
            }
            createFolder(Objects.requireNonNull(each.file().getParent()));
            DurableFiles.writeAtomically(each.file(), each.content(), each.permissions());
            user.own(each.file());
        }
    }

    private static Path target(Path named) throws IOException {
        try {
            return DurableFiles.regularTarget(named);
        } catch (FileSystemException noFile) {
            throw usage(String.valueOf(noFile.getMessage()));
        }
    }

    private static boolean differs(Path file, byte[] content) throws IOException {
        return Files.exists(file) && !Arrays.equals(content, Files.readAllBytes(file));
    }

    /** Copies a file that is to be replaced, unless it doesn't exist or has the same content. Returns whether it did. */
    private static boolean keepPrevious(String name, Path file, byte[] content, PrintWriter out) throws IOException {
        if (!differs(file, content)) {
            return false;
        }
        Path copy = file.resolveSibling(file.getFileName() + ".old");
        for (int number = 2; Files.exists(copy); number++) {
            copy = file.resolveSibling(file.getFileName() + ".old" + number);
        }
        Files.copy(file, copy, StandardCopyOption.COPY_ATTRIBUTES);
        out.printf("Copied the previous %s to %s%n", name, copy);
        return true;
    }

    /** Replaces the content of an existing file atomically. Its owner and permissions stay the same. */
    private static void rewrite(Path file, byte[] content) throws IOException {
        Path unfinished = file.resolveSibling(file.getFileName() + ".tmp");
        Files.copy(file, unfinished, StandardCopyOption.COPY_ATTRIBUTES, StandardCopyOption.REPLACE_EXISTING);
        Files.write(unfinished, content, StandardOpenOption.TRUNCATE_EXISTING, StandardOpenOption.SYNC);
        DurableFiles.replace(file, unfinished);
    }

    static void createFolder(Path directory) throws IOException {
        if (!Files.isDirectory(directory)) {
            createFolder(Objects.requireNonNull(directory.getParent()));
            Files.createDirectories(directory);
            Files.setPosixFilePermissions(directory, PosixFilePermissions.fromString("rwxr-xr-x"));
        }
    }
}
