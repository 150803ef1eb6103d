package dev.coordinator.cli.backup;

import dev.coordinator.cli.backup.VerifiedBackup.RecordValidator;
import dev.coordinator.command.CliCommand;
import dev.coordinator.command.CommonOptions;
import dev.coordinator.command.ExitStatus;
import dev.coordinator.command.OutputTarget;
import dev.coordinator.command.PrivateFiles;
import dev.coordinator.command.ProgressBar;
import dev.coordinator.command.ReadOptions;
import dev.coordinator.command.UsageException;
import dev.coordinator.command.connection.CallResult;
import dev.coordinator.command.connection.ClusterClient;
import dev.coordinator.command.text.Formats;
import dev.coordinator.command.text.SanitizedText;
import dev.coordinator.common.backup.BackupFraming;
import dev.coordinator.common.io.DurableFiles;
import dev.coordinator.common.io.OperatingSystem;
import dev.coordinator.v1.BackupServiceGrpc;
import dev.coordinator.v1.ClusterServiceGrpc;
import dev.coordinator.v1.ConfirmBackupRequest;
import dev.coordinator.v1.ConfirmBackupResponse;
import dev.coordinator.v1.ListVerificationKeysRequest;
import dev.coordinator.v1.SaveBackupRequest;
import dev.coordinator.v1.SaveBackupResponse;
import io.grpc.StatusRuntimeException;
import java.io.BufferedOutputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.Collection;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        name = "save",
        description = {
            "Save the state of the running cluster to a file, and verify it.",
            "Check-ins continue meanwhile. The file is complete or not created at all. Protect it like a " + "secret.",
        },
        footer = {
            "",
            "  coordctl backup save /backups/orders-monday.backup",
            "  coordctl backup save /backups --keep 14         (for a nightly timer)",
            "  coordctl backup save - | gzip >orders-monday.backup.gz",
            "  coordctl backup save --stale emergency.backup   (without a quorum)",
        })
public final class BackupSaveCommand extends CliCommand {

    private static final int MAX_KEPT = 100_000;
    private static final Duration CONFIRM_TIMEOUT = Duration.ofSeconds(5);
    private static final Duration LONGEST_MAX_AGE = Duration.ofDays(3650);

    /** One missed night is no reason to warn. */
    private static final Duration USUAL_MAX_AGE = Duration.ofDays(2);

    @Parameters(
            paramLabel = "FILE",
            description = "The file to create, a pipe, or - for standard output. With --keep, a folder.")
    private Path file = Path.of("");

    @Option(names = "--force", description = "Replace the file if it exists.")
    private boolean force;

    @Option(
            names = "--keep",
            paramLabel = "N",
            description =
                    "Save into the folder FILE, under a name with the time. Then delete all but the last N backups of"
                            + " this cluster there. If the new one doesn't continue them, delete none and fail.")
    private @Nullable Integer keep;

    @Option(
            names = "--max-age",
            paramLabel = "DURATION",
            description =
                    "Let `doctor` and an alert warn when the last backup is older than this; 0s: never. Default: 2d"
                            + " with --keep, otherwise as before.")
    private @Nullable Duration maxAge;

    @Mixin
    private final ReadOptions read = new ReadOptions();

    @Override
    public Integer call() {
        OutputTarget target = new OutputTarget(context, file);
        target.requireNoTerminal();
        boolean streams = target.isStream();
        requireValidOptions(streams);
        if (!streams) {
            PrivateFiles.requireSupport(OperatingSystem.current());
        }
        ProgressBar progress = new ProgressBar(context);
        try (ClusterClient cluster = context.clusterClient()) {
            findRespondingNode(cluster);
            VerifiedBackup saved = streams ? stream(cluster, target, progress) : save(cluster, progress);
            progress.clear();
            target.report(() -> printResult(
                    saved, streams ? "Verified and sent to " + target : "Saved and verified " + saved.file()));
            ExitStatus status = keep == null ? ExitStatus.OK : prune(saved, keep);
            if (status == ExitStatus.OK) { // Otherwise `doctor` and the alerts must warn too.
                confirm(cluster);
            }
            return status.code();
        } catch (FileAlreadyExistsException exists) {
            context.printError(file
                    + (Files.isDirectory(file)
                            ? " is a directory; choose a file name, or use --keep N."
                            : " already exists. Choose another name, or replace it with --force."));
            return ExitStatus.USAGE.code();
        } catch (IOException failed) {
            progress.clear();
            BackupCommand.reportError(
                    context, file, failed, streams ? " The output is incomplete: discard it." : " Nothing was saved.");
            return ExitStatus.FAILED.code();
        } catch (RuntimeException failed) {
            progress.clear();
            throw failed;
        }
    }

    private void requireValidOptions(boolean streams) {
        if (keep != null) {
            CommonOptions.requireRange("--keep", keep, 1, MAX_KEPT);
            if (streams) {
                throw new UsageException("--keep needs a folder, not " + file + ".");
            }
        }
        if (maxAge != null) {
            CommonOptions.requireRange("--max-age", maxAge, Duration.ZERO, LONGEST_MAX_AGE);
        }
    }

    /**
     * The stream itself has no time limit. This request needs no permission, because a caller may have none but that for
     * backups.
     */
    private static void findRespondingNode(ClusterClient cluster) {
        try {
            cluster.read(
                    ClusterServiceGrpc.getListVerificationKeysMethod(),
                    ListVerificationKeysRequest.getDefaultInstance());
        } catch (StatusRuntimeException rejected) {
            // A node has responded. If it rejects this caller, the request for the backup says so.
        }
    }

    /** The newest confirmation on any node counts, so one node is enough. */
    private void confirm(ClusterClient cluster) {
        ConfirmBackupRequest.Builder request = ConfirmBackupRequest.newBuilder();
        if (maxAge != null) {
            request.setMaxAgeMs(maxAge.toMillis());
        } else if (keep != null) {
            request.setMaxAgeMs(USUAL_MAX_AGE.toMillis());
        }
        Collection<CallResult<ConfirmBackupResponse>> results = cluster.callEach(
                        cluster.endpoints(),
                        BackupServiceGrpc.getConfirmBackupMethod(),
                        request.build(),
                        CONFIRM_TIMEOUT)
                .values();
        if (request.hasMaxAgeMs()
                && results.stream().allMatch(result -> result.response().isEmpty())) {
            context.printError(
                    "Warning: the backup is saved, but no node has recorded that, so its age is not watched: "
                            + SanitizedText.of(results.iterator().next().error()) + ".");
        }
    }

    private ExitStatus prune(VerifiedBackup saved, int kept) {
        try {
            new BackupFolder(file)
                    .prune(
                            saved.header().getClusterId(),
                            saved.file(),
                            kept,
                            context.time().instant())
                    .forEach(old -> context.printUnlessJson("Deleted " + old + "."));
            return ExitStatus.OK;
        } catch (BackupFolder.UnexpectedBackupException unexpected) {
            context.printError("The backup is saved, but none was deleted, because " + unexpected.getMessage());
            return ExitStatus.FAILED;
        } catch (IOException failed) {
            BackupCommand.reportError(context, file, failed, " The backup is saved, but older ones were not deleted.");
            return ExitStatus.FAILED;
        }
    }

    private SaveBackupRequest request() {
        return SaveBackupRequest.newBuilder().setConsistency(read.consistency()).build();
    }

    /** Needs no disk and little memory. In return, no other node can take over once the first record was written. */
    private VerifiedBackup stream(ClusterClient cluster, OutputTarget target, ProgressBar progress) throws IOException {
        try (DataOutputStream out = new DataOutputStream(new BufferedOutputStream(target.openStream()))) {
            BackupWriter writer = new BackupWriter(out, progress);
            cluster.readStream(BackupServiceGrpc.getSaveBackupMethod(), request(), () -> {
                if (writer.bytes > 0) {
                    throw new UncheckedIOException(new IOException("the node stopped sending"));
                }
                return writer;
            });
            return new VerifiedBackup(
                    file, writer.validator.requireComplete(), writer.validator.tokens(), writer.bytes);
        } catch (UncheckedIOException failed) {
            throw failed.getCause();
        }
    }

    private VerifiedBackup save(ClusterClient cluster, ProgressBar progress) throws IOException {
        BackupFolder folder = keep == null ? null : new BackupFolder(file);
        try (PartialFile partial = new PartialFile(folder == null ? file : folder.unfinished(), force)) {
            context.interrupts().onInterrupt(() -> closeQuietly(partial));
            cluster.readStream(
                    BackupServiceGrpc.getSaveBackupMethod(),
                    request(),
                    () -> new BackupWriter(partial.restart(), progress));
            partial.sync();
            VerifiedBackup whole = VerifiedBackup.verify(partial.path());
            Path saved = file;
            if (folder != null) {
                saved = folder.fileFor(
                        whole.header().getClusterId(), context.time().instant());
                DurableFiles.replace(saved, partial.path());
            } else {
                partial.moveToTarget();
            }
            return new VerifiedBackup(saved, whole.header(), whole.tokens(), whole.size());
        } catch (UncheckedIOException failed) {
            throw failed.getCause();
        }
    }

    private static void closeQuietly(PartialFile partial) {
        try {
            partial.close();
        } catch (IOException left) {
            // The process ends. The name of the remaining file shows that it is incomplete.
        }
    }

    private void printResult(VerifiedBackup saved, String summary) {
        context.printResult(saved.header(), () -> {
            context.printWrapped(summary + ".");
            context.print(saved.describe(context.zone()).lines(context.layout()));
        });
    }

    /** Consumer that validates and writes the records of one node. */
    private static final class BackupWriter implements Consumer<SaveBackupResponse> {

        /** The magic has this size, and so have length and checksum of a record together. */
        private static final int FRAME_BYTES = 8;

        private final DataOutputStream out;
        private final ProgressBar progress;
        private final RecordValidator validator = new RecordValidator();
        private long bytes;

        BackupWriter(DataOutputStream out, ProgressBar progress) {
            this.out = out;
            this.progress = progress;
        }

        @Override
        public void accept(SaveBackupResponse piece) {
            try {
                validator.accept(piece.getRecord());
                if (bytes == 0) {
                    BackupFraming.writeMagic(out);
                    bytes = FRAME_BYTES;
                }
                BackupFraming.write(piece.getRecord(), out);
            } catch (IOException failed) {
                throw new UncheckedIOException(failed);
            }
            bytes += FRAME_BYTES + piece.getRecord().getSerializedSize();
            progress.update(
                    (double) piece.getPoolsSent()
                            / Math.max(1, validator.header().getPools()),
                    Formats.bytes(bytes));
        }
    }

    /**
     * Temporary file in the target directory, which replaces the target when it is complete. Only its owner may read
     * it.
     */
    static final class PartialFile implements AutoCloseable {

        private final Path target;
        private final boolean overwrite;
        private final Path path;
        private final FileChannel channel;
        private DataOutputStream out;

        /** @throws FileAlreadyExistsException when the target exists and must not be replaced */
        PartialFile(Path target, boolean overwrite) throws IOException {
            this.target = Files.isDirectory(target) ? target : DurableFiles.regularTarget(target);
            this.overwrite = overwrite;
            requireFreeTarget();
            path = Files.createTempFile(directory(), this.target.getFileName() + ".", ".partial");
            channel = FileChannel.open(path, StandardOpenOption.WRITE);
            out = newStream();
        }

        private DataOutputStream newStream() {
            return new DataOutputStream(new BufferedOutputStream(Channels.newOutputStream(channel)));
        }

        /** Discards what was written, and returns the stream for the next attempt. */
        DataOutputStream restart() {
            try {
                channel.truncate(0);
            } catch (IOException failed) {
                throw new UncheckedIOException(failed);
            }
            out = newStream();
            return out;
        }

        private void requireFreeTarget() throws IOException {
            if (Files.isDirectory(target) || (Files.exists(target) && !overwrite)) {
                throw new FileAlreadyExistsException(target.toString());
            }
        }

        private Path directory() {
            Path parent = target.toAbsolutePath().getParent();
            return parent == null ? target.toAbsolutePath() : parent;
        }

        Path path() {
            return path;
        }

        /** Flushes everything to disk. */
        void sync() throws IOException {
            out.flush();
            channel.force(true);
        }

        void moveToTarget() throws IOException {
            requireFreeTarget();
            DurableFiles.replace(target, path);
        }

        /** Deletes the file if it was not moved. */
        @Override
        public void close() throws IOException {
            try {
                channel.close();
            } finally {
                Files.deleteIfExists(path);
            }
        }
    }
}
