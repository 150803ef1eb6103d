package dev.coordinator.server.revision;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import dev.coordinator.common.io.DurableFiles;
import dev.coordinator.common.text.RevisionHistory;
import dev.coordinator.revision.v1.PendingFiles;
import dev.coordinator.revision.v1.Revision;
import dev.coordinator.revision.v1.SignedRevision;
import dev.coordinator.server.config.NodeConfiguration;
import dev.coordinator.server.tls.TlsFiles;
import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFileAttributeView;
import java.nio.file.attribute.PosixFileAttributes;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;

/**
 * The files that a revision replaces: the access file, the CAs, the certificate and the key.
 *
 * <p>The node's user owns these files, but not their folder. So the node can only overwrite them, which isn't atomic. It
 * first stores their new content in its data directory, and writes them again from there after a crash.
 */
public record ManagedFiles(Path access, TlsFiles tls, Path dataDirectory) {

    private static final String SIGNED = "revision";
    private static final String PENDING = "revision.pending";
    private static final String UNCONFIRMED = "revision.unconfirmed";
    private static final String LOCK = "revision.lock";

    /** Empty for a node without access rules or TLS. */
    public static Optional<ManagedFiles> of(NodeConfiguration configuration) {
        return configuration
                .api()
                .access()
                .flatMap(access -> TlsFiles.of(configuration.raft().tls())
                        .map(tls -> new ManagedFiles(
                                access, tls, configuration.node().dataDir())));
    }

    /** Waits until no other process changes these files. */
    Closeable lock() throws IOException {
        FileChannel channel = FileChannel.open(
                dataDirectory.resolve(LOCK),
                StandardOpenOption.CREATE,
                StandardOpenOption.WRITE,
                LinkOption.NOFOLLOW_LINKS);
        try {
            var _ = channel.lock();
            return channel;
        } catch (IOException | RuntimeException failed) {
            channel.close();
            throw failed;
        }
    }

    /** Like {@link #lock}, for root, which must not create a file that the node can't open. */
    public Closeable lockIfEverLocked() throws IOException {
        return Files.exists(dataDirectory.resolve(LOCK)) ? lock() : () -> {};
    }

    /** The installed rules, or those that an interrupted write was about to install. */
    public InstalledAccessRules rules() throws IOException {
        Optional<PendingFiles> pending = pending();
        return pending.isPresent()
                ? InstalledAccessRules.parse(pending.get().getAccessFile())
                : InstalledAccessRules.read(access);
    }

    /**
     * For {@code install}, which has replaced the files: the node must not finish an earlier write.
     *
     * @param startsAgain whether the node's history begins again, so that it must not pass on its revision either
     */
    public void discardPending(boolean startsAgain) throws IOException {
        boolean hadPending = Files.deleteIfExists(dataDirectory.resolve(PENDING));
        if ((startsAgain && Files.deleteIfExists(dataDirectory.resolve(SIGNED))) || hadPending) {
            DurableFiles.syncDirectory(dataDirectory);
        }
    }

    /** The history of the last revision that was pushed to the node with this data; empty if there is none. */
    public static RevisionHistory pushedHistory(Path dataDirectory) throws IOException {
        Path pending = dataDirectory.resolve(PENDING);
        Path signed = dataDirectory.resolve(SIGNED);
        try {
            ByteString bytes = Files.exists(pending)
                    ? PendingFiles.parseFrom(Files.readAllBytes(pending)).getSignedRevision()
                    : Files.exists(signed) ? ByteString.copyFrom(Files.readAllBytes(signed)) : ByteString.EMPTY;
            return RevisionHistory.parse(
                    Revision.parseFrom(SignedRevision.parseFrom(bytes).getRevision())
                            .getHistory());
        } catch (InvalidProtocolBufferException | IllegalArgumentException damaged) {
            return RevisionHistory.NONE;
        }
    }

    /**
     * For {@code install} on a new machine, which can't know whether the file is from an outdated copy of the folder.
     * The node finds that out when it reaches the other nodes.
     */
    public void markUnconfirmed(RevisionHistory history) throws IOException {
        Path file = dataDirectory.resolve(UNCONFIRMED);
        DurableFiles.writeAtomically(file, history.text().getBytes(StandardCharsets.UTF_8), "rw-------");
        PosixFileAttributes directory = Files.readAttributes(dataDirectory, PosixFileAttributes.class);
        if (!directory.owner().equals(Files.getOwner(file))) {
            PosixFileAttributeView view =
                    Files.getFileAttributeView(file, PosixFileAttributeView.class, LinkOption.NOFOLLOW_LINKS);
            view.setGroup(directory.group());
            view.setOwner(directory.owner());
        }
    }

    public boolean isUnconfirmed() {
        return Files.exists(dataDirectory.resolve(UNCONFIRMED));
    }

    /** The history of {@link #markUnconfirmed}; empty if it is damaged. */
    RevisionHistory unconfirmedHistory() throws IOException {
        try {
            return RevisionHistory.parse(text(dataDirectory.resolve(UNCONFIRMED)));
        } catch (IllegalArgumentException damaged) {
            return RevisionHistory.NONE;
        }
    }

    /** From here on, the node takes only revisions that descend from its own. */
    public void confirm() throws IOException {
        if (Files.deleteIfExists(dataDirectory.resolve(UNCONFIRMED))) {
            DurableFiles.syncDirectory(dataDirectory);
        }
    }

    PendingFiles read() throws IOException {
        return PendingFiles.newBuilder()
                .setAccessFile(text(access))
                .setCaCertificates(text(authorities()))
                .setCertificate(text(tls.certificate().path()))
                .setPrivateKey(text(tls.key().path()))
                .setSignedRevision(signedRevision())
                .build();
    }

    /** The last revision that was pushed; empty if there is none. */
    ByteString signedRevision() throws IOException {
        Path file = dataDirectory.resolve(SIGNED);
        return Files.exists(file) ? ByteString.copyFrom(Files.readAllBytes(file)) : ByteString.EMPTY;
    }

    Optional<Path> firstReadOnly() {
        return List.of(
                        access,
                        authorities(),
                        tls.certificate().path(),
                        tls.key().path())
                .stream()
                .filter(file -> !Files.isWritable(file))
                .findFirst();
    }

    /** From here on, the node gets these files, also if it crashes. Needs the lock. */
    void begin(PendingFiles next) throws IOException {
        DurableFiles.writeAtomically(dataDirectory.resolve(PENDING), next.toByteArray(), "rw-------");
    }

    boolean hasPending() {
        return Files.exists(dataDirectory.resolve(PENDING));
    }

    /** Writes the files of {@link #begin}, if there are any. Needs the lock. */
    void finish() throws IOException {
        Optional<PendingFiles> pending = pending();
        if (pending.isEmpty()) {
            return;
        }
        PendingFiles next = pending.get();
        overwrite(access, next.getAccessFile());
        overwrite(authorities(), next.getCaCertificates());
        overwrite(tls.key().path(), next.getPrivateKey());
        overwrite(tls.certificate().path(), next.getCertificate());
        DurableFiles.writeAtomically(
                dataDirectory.resolve(SIGNED), next.getSignedRevision().toByteArray(), "rw-------");
        if (isUnconfirmed() && !next.getSignedRevision().isEmpty()) {
            markUnconfirmed(pushedHistory(dataDirectory));
        }
        Files.delete(dataDirectory.resolve(PENDING));
        DurableFiles.syncDirectory(dataDirectory);
    }

    private Optional<PendingFiles> pending() throws IOException {
        return hasPending()
                ? Optional.of(PendingFiles.parseFrom(Files.readAllBytes(dataDirectory.resolve(PENDING))))
                : Optional.empty();
    }

    private Path authorities() {
        return tls.authorities().orElseThrow().path();
    }

    private static String text(Path file) throws IOException {
        return new String(Files.readAllBytes(file), StandardCharsets.UTF_8);
    }

    /**
     * Syncs also a file that has the content already: the process that wrote it may have crashed before its own sync.
     */
    private static void overwrite(Path file, String text) throws IOException {
        byte[] content = text.getBytes(StandardCharsets.UTF_8);
        boolean differs = !Arrays.equals(content, Files.readAllBytes(file));
        try (FileChannel channel = FileChannel.open(file, StandardOpenOption.WRITE)) {
            ByteBuffer rest = ByteBuffer.wrap(content);
            while (differs && rest.hasRemaining()) {
                channel.write(rest);
            }
            channel.truncate(content.length);
            channel.force(true);
        }
    }
}
