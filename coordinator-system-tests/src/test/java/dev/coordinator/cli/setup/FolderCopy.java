package dev.coordinator.cli.setup;

import dev.coordinator.cli.PauseSkippingTime;
import dev.coordinator.cli.setup.Inventory.InventoryNode;
import dev.coordinator.command.CommandContext;
import dev.coordinator.command.Environment;
import dev.coordinator.command.GlobalOptions;
import dev.coordinator.command.text.TextLayout;
import dev.coordinator.common.text.NodeFile;
import dev.coordinator.testing.ManualTime;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.ZoneOffset;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import picocli.CommandLine;

/** One operator's copy of the folder, with the real {@code coordctl setup}. */
final class FolderCopy {

    private final Path path;
    private final ManualTime time;

    /** Also those of the folder from which this one was copied. */
    private final Set<String> everHeld = new HashSet<>();

    record SetupResult(int status, String output) {}

    FolderCopy(Path parent, ManualTime time) throws IOException {
        this.path = Files.createTempDirectory(parent, "folder");
        this.time = time;
    }

    FolderCopy copy() throws IOException {
        FolderCopy copy = new FolderCopy(path.resolveSibling(""), time);
        try (Stream<Path> files = Files.walk(path)) {
            for (Path file : files.skip(1).toList()) {
                Files.copy(file, copy.path.resolve(path.relativize(file)));
            }
        }
        copy.everHeld.addAll(everHeld);
        return copy;
    }

    SetupResult setup(PushTransport transport, String... options) {
        StringWriter output = new StringWriter();
        PrintWriter writer = new PrintWriter(output);
        Environment environment = new Environment(
                InputStream.nullInputStream(),
                writer,
                OutputStream.nullOutputStream(),
                writer,
                TextLayout.NONE,
                Map.of(),
                path,
                path,
                new PauseSkippingTime(time),
                () -> ZoneOffset.UTC,
                "test",
                () -> "operator",
                Optional::empty,
                action -> {});
        SetupCommand command = new SetupCommand((context, cas) -> transport);
        command.setContext(new CommandContext(environment, new GlobalOptions()));
        CommandLine.populateCommand(
                command,
                Stream.concat(Stream.of(path.toString()), Stream.of(options)).toArray(String[]::new));
        int status = command.call();
        everHeld.addAll(tokens());
        return new SetupResult(status, output.toString());
    }

    Inventory inventory() {
        try {
            return new SetupFolder(path).read();
        } catch (IOException failed) {
            throw new UncheckedIOException(failed);
        }
    }

    Set<String> tokens() {
        return inventory().callers().stream()
                .flatMap(caller -> caller.tokens().stream())
                .collect(Collectors.toSet());
    }

    /** The tokens that this folder has had, and no longer has. */
    Set<String> revokedTokens() {
        Set<String> revoked = new HashSet<>(everHeld);
        revoked.removeAll(tokens());
        return revoked;
    }

    NodeFile fileOf(InventoryNode node) throws IOException {
        return NodeFile.parse(Files.readString(new SetupFolder(path).nodeFile(node)));
    }

    /** The node files by the addresses of their nodes. */
    Map<String, NodeFile> nodeFiles() throws IOException {
        Map<String, NodeFile> files = new TreeMap<>();
        for (InventoryNode node : inventory().nodes()) {
            files.put(node.api(), fileOf(node));
        }
        return files;
    }

    @Override
    public String toString() {
        return "folder at revision " + inventory().revision();
    }
}
