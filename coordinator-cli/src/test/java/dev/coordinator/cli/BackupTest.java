package dev.coordinator.cli;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import com.google.protobuf.Timestamp;
import com.google.rpc.Code;
import dev.coordinator.cli.CliRunner.Result;
import dev.coordinator.cli.certs.AccessTokens;
import dev.coordinator.client.ConnectionFile;
import dev.coordinator.command.FakeNode;
import dev.coordinator.testing.FullTier;
import dev.coordinator.testing.Timeouts;
import dev.coordinator.v1.BackupEnd;
import dev.coordinator.v1.BackupHeader;
import dev.coordinator.v1.BackupPart;
import dev.coordinator.v1.BackupRecord;
import dev.coordinator.v1.BackupServiceGrpc;
import dev.coordinator.v1.BackupSource;
import dev.coordinator.v1.BackupTokens;
import dev.coordinator.v1.ClusterServiceGrpc;
import dev.coordinator.v1.ConfirmBackupRequest;
import dev.coordinator.v1.ConfirmBackupResponse;
import dev.coordinator.v1.Consistency;
import dev.coordinator.v1.JsonWebKeySet;
import dev.coordinator.v1.SaveBackupRequest;
import dev.coordinator.v1.SaveBackupResponse;
import io.grpc.stub.StreamObserver;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class BackupTest {

    private static final BackupHeader HEADER = BackupHeader.newBuilder()
            .setFormat(1)
            .setClusterId("c1")
            .setNodeId("n2")
            .setSource(BackupSource.BACKUP_SOURCE_QUORUM)
            .setLogIndex(42)
            .setTerm(3)
            .setClusterTimeMs(61_000)
            .setNewestTime(Timestamp.newBuilder().setSeconds(1_800_000_000))
            .setSavedTime(Timestamp.newBuilder().setSeconds(1_800_000_060))
            .setPools(2)
            .setInstances(5)
            .setHighestEpoch(17)
            .setVersion("1.2.3")
            .build();

    @RegisterExtension
    final GoldenFiles golden = new GoldenFiles();

    @TempDir
    private Path folder;

    private final FakeNode node = new FakeNode();
    private final CliRunner cli = new CliRunner().at(node);
    private Path file = Path.of("");
    private volatile long origin;

    @BeforeEach
    void choose() {
        file = folder.resolve("state.backup");
        node.answers(
                ClusterServiceGrpc.getListVerificationKeysMethod(), question -> JsonWebKeySet.getDefaultInstance());
        node.answers(
                BackupServiceGrpc.getConfirmBackupMethod(), question -> ConfirmBackupResponse.getDefaultInstance());
    }

    @AfterEach
    void stop() {
        node.close();
    }

    @Test
    void aSavedBackupIsVerifiedAndSummarized() {
        sends(HEADER);

        golden.check(0, cli.run("backup", "save", file.toString()));
        assertThat(folder.toFile().list()).containsExactly("state.backup");
        golden.check(0, cli.run("backup", "verify", file.toString()));
        assertThat(node.requests(SaveBackupRequest.class).get(0).getConsistency())
                .isEqualTo(Consistency.CONSISTENCY_LINEARIZABLE);
    }

    /** The lost cluster has run for 61 s, and the new backup is saved an hour after its last one. */
    @ParameterizedTest
    @CsvSource({"1, 2, 5", "1, 2, 3000", "1, 1, 5", "0, 0, 5", "0, 0, 3000", "0, 2, 3000"})
    void aClusterThatWasCreatedAgainDeletesNoBackup(long lostOrigin, long newOrigin, long secondsOfNew) {
        origin = lostOrigin;
        sends(HEADER);
        saveNightly(folder);
        origin = newOrigin;
        sends(anHourLater(secondsOfNew));

        for (int night = 0; night < 3; night++) {
            Result result = saveNightly(folder);
            assertThat(result.status()).isOne();
            assertThat(result.err()).contains("created again", "2026-03-03T100000Z-c1.backup");
        }

        assertThat(folder.toFile().list()).hasSize(4);
        assertThat(node.requests(ConfirmBackupRequest.class)).hasSize(1);
    }

    @Test
    void theOldestStateGoesFirstWhateverItsNameAndItsRules() throws IOException {
        sends(HEADER);
        saveNightly(folder);
        Path misdated = Files.move(
                folder.resolve("2026-03-03T100000Z-c1.backup"), folder.resolve("2099-01-01T000000Z-c1.backup"));
        origin = 7;
        sends(anHourLater(3_650));
        saveNightly(folder);

        assertThat(saveNightly(folder).status()).isZero();

        assertThat(misdated).doesNotExist();
        assertThat(folder.toFile().list()).hasSize(2);
    }

    @Test
    void aDamagedBackupIsReportedAndNothingIsDeleted() throws IOException {
        sends(HEADER);
        saveNightly(folder);
        saveNightly(folder);
        Path damaged = Files.writeString(folder.resolve("2026-03-04T100000Z-c1.backup"), "COORDBAK\0\0");

        assertThat(saveNightly(folder).err()).contains(damaged + " can't be read");
        assertThat(folder.toFile().list()).hasSize(3);
    }

    private static BackupHeader anHourLater(long clusterSeconds) {
        return HEADER.toBuilder()
                .setLogIndex(clusterSeconds)
                .setClusterTimeMs(clusterSeconds * 1_000)
                .setSavedTime(
                        Timestamp.newBuilder().setSeconds(HEADER.getSavedTime().getSeconds() + 3_600))
                .build();
    }

    private Result saveNightly(Path into, String... options) {
        cli.time().advance(Duration.ofDays(1));
        return cli.run(Stream.concat(Stream.of("backup", "save", into.toString(), "--keep", "2"), Stream.of(options))
                .toArray(String[]::new));
    }

    @Test
    void aFolderKeepsTheLastBackupsOfEachClusterAndAllOtherFiles() throws IOException {
        Path nightly = folder.resolve("nightly");
        sends(HEADER);
        saveNightly(nightly);
        Files.writeString(nightly.resolve("before-upgrade.backup"), "by hand");
        Files.setLastModifiedTime(
                Files.writeString(nightly.resolve("unfinished.backup.1.partial"), "killed"), FileTime.fromMillis(0));
        saveNightly(nightly);

        golden.check(0, saveNightly(nightly));
        sends(HEADER.toBuilder().setClusterId("other/../c1").build());
        saveNightly(nightly);

        assertThat(nightly.toFile().list())
                .containsExactlyInAnyOrder(
                        "before-upgrade.backup",
                        "2026-03-04T100000Z-c1.backup",
                        "2026-03-05T100000Z-c1.backup",
                        "2026-03-06T100000Z-other_.._c1.backup");
    }

    @Test
    void aFailedBackupDeletesNoOlderOneAndIsNotConfirmed() {
        sends(HEADER);
        saveNightly(folder);
        saveNightly(folder, "--max-age", "0s");
        cli.run("backup", "save", file.toString());
        sends(HEADER.toBuilder().setFormat(2).build());

        assertThat(saveNightly(folder).status()).isOne();

        assertThat(folder.toFile().list()).hasSize(3);
        assertThat(node.requests(ConfirmBackupRequest.class))
                .map(request -> request.hasMaxAgeMs() ? request.getMaxAgeMs() : -1)
                .containsExactly(Duration.ofDays(2).toMillis(), 0L, -1L);
    }

    @Test
    void keepNeedsAFolderAndANumber() throws IOException {
        sends(HEADER);

        assertThat(saveNightly(Files.createFile(file)).err()).contains("is no folder");
        assertThat(saveNightly(Path.of("-")).status()).isEqualTo(2);
        assertThat(cli.run("backup", "save", folder.toString(), "--keep", "0").status())
                .isEqualTo(2);
    }

    @Test
    void aRestoreWithAnOutdatedFolderReplacesRevokedTokensAndNamesTheMissingOnes() {
        Path prod = folder.resolve("prod");
        cli.run("setup", prod.toString(), "--node", "10.0.0.1", "--app", "orders");
        Function<String, String> token = caller -> ConnectionFile.read(prod.resolve(caller + ".connection"))
                .token()
                .get();
        String leaked = token.apply("orders");
        String admin = token.apply("admin");
        BackupTokens tokens = BackupTokens.newBuilder()
                .addRevoked(AccessTokens.id(leaked))
                .putCallers(AccessTokens.id(admin), "admin")
                .putCallers("111111111111", "admin")
                .putCallers("0123456789ab", "orders")
                .putCallers("ba9876543210", "billing")
                .build();
        node.<SaveBackupRequest, SaveBackupResponse>streams(
                BackupServiceGrpc.getSaveBackupMethod(), (question, answers) -> {
                    answers.onNext(piece(BackupRecord.newBuilder().setHeader(HEADER), 0));
                    answers.onNext(piece(
                            BackupRecord.newBuilder().setEnd(end("").toBuilder().setTokens(tokens)), 0));
                    answers.onCompleted();
                });
        cli.run("backup", "save", file.toString());

        Result restore = cli.run("setup", prod.toString(), "--restore", file.toString());

        assertThat(restore.err()).contains("had revoked tokens for orders.", "this folder lacks, for admin, billing.");
        assertThat(restore.out()).contains("orders.connection").doesNotContain("keep working");
        assertThat(token.apply("orders")).isNotEqualTo(leaked);
        assertThat(token.apply("admin")).isEqualTo(admin);
    }

    @Test
    void anExistingFileIsReplacedOnlyWithForce() throws IOException {
        sends(HEADER);
        Files.writeString(file, "precious");

        golden.check(2, cli.run("backup", "save", file.toString()));
        assertThat(file).hasContent("precious");
        assertThat(node.requests(SaveBackupRequest.class)).isEmpty();

        assertThat(cli.run("backup", "save", "--force", file.toString()).status())
                .isZero();
        assertThat(cli.run("backup", "verify", file.toString()).status()).isZero();
    }

    @ParameterizedTest
    @ValueSource(strings = {"-", "/dev/stdout"})
    void standardOutputReceivesOnlyTheBackup(String name) throws IOException {
        sends(HEADER);
        String report = cli.run("backup", "save", file.toString()).out();

        Result result = cli.run("backup", "save", name);

        assertThat(result.status()).isZero();
        assertThat(cli.binaryOut()).isEqualTo(Files.readAllBytes(file));
        assertThat(result.out()).isEmpty();
        assertThat(result.err())
                .startsWith("Verified and sent to standard output.")
                .endsWith(report.substring(report.indexOf('\n')));
        assertThat(cli.run("backup", "save", name, "-o", "json").out()).isEmpty();
        assertThat(cli.withTerminal(80, false).run("backup", "save", name).status())
                .isEqualTo(2);
    }

    @Test
    @FullTier("starts mkfifo and cat")
    void aPipeReceivesTheBackupAndStaysAPipe() throws Exception {
        sends(HEADER);
        Path pipe = folder.resolve("pipe");
        assertThat(new ProcessBuilder("mkfifo", pipe.toString()).start().waitFor())
                .isZero();
        Process reader = new ProcessBuilder("cat", pipe.toString())
                .redirectOutput(file.toFile())
                .start();
        try {
            assertThat(cli.run("backup", "save", "--force", pipe.toString()).status())
                    .isZero();
            assertThat(reader.waitFor(Timeouts.PATIENCE.toSeconds(), TimeUnit.SECONDS))
                    .isTrue();
        } finally {
            reader.destroyForcibly();
        }

        assertThat(Files.isRegularFile(pipe)).isFalse();
        assertThat(cli.run("backup", "verify", file.toString()).status()).isZero();
    }

    @Test
    void aLinkStaysALink() throws IOException {
        sends(HEADER);
        Path link = Files.createSymbolicLink(folder.resolve("latest"), file.getFileName());

        assertThat(cli.run("backup", "save", link.toString()).status()).isZero();
        Files.writeString(file, "older");
        assertThat(cli.run("backup", "save", link.toString()).status()).isEqualTo(2);
        assertThat(cli.run("backup", "save", "--force", link.toString()).status())
                .isZero();

        assertThat(link).isSymbolicLink();
        assertThat(cli.run("backup", "verify", file.toString()).status()).isZero();
    }

    @Test
    void standardOutputIsNotStartedAgainWithAnotherNode() {
        node.<SaveBackupRequest, SaveBackupResponse>streams(
                BackupServiceGrpc.getSaveBackupMethod(), (question, answers) -> {
                    answers.onNext(piece(BackupRecord.newBuilder().setHeader(HEADER), 0));
                    answers.onError(FakeNode.refusal(Code.UNAVAILABLE, "this node stops"));
                });
        try (FakeNode other = new FakeNode()) {
            other.<SaveBackupRequest, SaveBackupResponse>streams(
                    BackupServiceGrpc.getSaveBackupMethod(), (question, answers) -> send(HEADER, answers));

            Result result = new CliRunner().at(node, other).run("backup", "save", "-");

            assertThat(result.status()).isEqualTo(1);
            assertThat(result.err()).contains("The output is incomplete");
        }
    }

    @Test
    void aBrokenStreamLeavesNoFileAndAnotherNodeIsTried() {
        node.<SaveBackupRequest, SaveBackupResponse>streams(
                BackupServiceGrpc.getSaveBackupMethod(), (question, answers) -> {
                    answers.onNext(piece(BackupRecord.newBuilder().setHeader(HEADER), 0));
                    answers.onNext(piece(part("half"), 1));
                    answers.onError(FakeNode.refusal(Code.UNAVAILABLE, "this node stops"));
                });

        assertThat(cli.run("backup", "save", file.toString()).status()).isEqualTo(4);
        assertThat(folder).isEmptyDirectory();

        try (FakeNode other = new FakeNode()) {
            other.<SaveBackupRequest, SaveBackupResponse>streams(
                    BackupServiceGrpc.getSaveBackupMethod(), (question, answers) -> send(HEADER, answers));
            assertThat(new CliRunner()
                            .at(node, other)
                            .run("backup", "save", file.toString())
                            .status())
                    .isZero();
        }
    }

    @Test
    void aStreamWithoutItsEndIsNotSaved() {
        node.<SaveBackupRequest, SaveBackupResponse>streams(
                BackupServiceGrpc.getSaveBackupMethod(), (question, answers) -> {
                    answers.onNext(piece(BackupRecord.newBuilder().setHeader(HEADER), 0));
                    answers.onCompleted();
                });

        golden.check(1, cli.run("backup", "save", file.toString()));
        assertThat(folder).isEmptyDirectory();
    }

    @Test
    void everyFlippedBitAndEveryTruncationIsDetected() throws IOException {
        sends(HEADER);
        cli.run("backup", "save", file.toString());
        byte[] whole = Files.readAllBytes(file);

        for (int at = 0; at < whole.length; at++) {
            byte[] flipped = whole.clone();
            flipped[at] ^= (byte) (1 << at % 8);
            Files.write(file, flipped);
            assertThat(cli.run("backup", "verify", file.toString()).status())
                    .as("byte %d", at)
                    .isEqualTo(1);
        }
        for (int length = 0; length < whole.length; length++) {
            Files.write(file, Arrays.copyOf(whole, length));
            assertThat(cli.run("backup", "verify", file.toString()).status())
                    .as("%d bytes", length)
                    .isEqualTo(1);
        }
    }

    /** Trailing bytes are rejected whether or not they are enough to begin a record, as in a restore. */
    @Test
    void bytesAfterTheEndAreDetected() throws IOException {
        sends(HEADER);
        cli.run("backup", "save", file.toString());
        byte[] whole = Files.readAllBytes(file);

        for (int more = 1; more <= 9; more++) {
            Files.write(file, Arrays.copyOf(whole, whole.length + more));
            assertThat(cli.run("backup", "verify", file.toString()).status())
                    .as("%d more", more)
                    .isEqualTo(1);
        }
    }

    @Test
    void aFileThatIsNoBackupIsRejected() throws IOException {
        Files.writeString(file, "#!/bin/sh\n");

        golden.check(1, cli.run("backup", "verify", file.toString()));
        assertThat(cli.run("backup", "restore", file.toString()).status()).isEqualTo(1);
        golden.check(2, cli.run("backup", "verify", folder.resolve("none").toString()));
    }

    @Test
    void aNewerFormatIsRejected() {
        sends(HEADER.toBuilder().setFormat(2).build());

        golden.check(1, cli.run("backup", "save", file.toString()));
        assertThat(folder).isEmptyDirectory();
    }

    @Test
    void progressIsShownOnTerminalsOnly() {
        sends(HEADER);

        assertThat(cli.run("backup", "save", file.toString()).out()).doesNotContain("\r");
        String seen = cli.withTerminal(60, false)
                .run("backup", "save", "--force", file.toString())
                .out();
        assertThat(seen).contains("\r");
        assertThat(seen.lines().flatMap(line -> Arrays.stream(line.split("\r"))))
                .allMatch(part -> part.length() <= 60);
    }

    @Test
    void restoreListsTheCommandsToRun() {
        sends(HEADER);
        cli.run("backup", "save", file.toString());

        golden.check(0, cli.run("backup", "restore", file.toString()));
    }

    @Test
    void aStaleBackupIsMarkedAsStale() {
        sends(HEADER.toBuilder().setSource(BackupSource.BACKUP_SOURCE_NODE).build());

        golden.check(0, cli.run("backup", "save", "--stale", file.toString()));
        assertThat(node.requests(SaveBackupRequest.class).get(0).getConsistency())
                .isEqualTo(Consistency.CONSISTENCY_STALE);
    }

    private void sends(BackupHeader header) {
        node.<SaveBackupRequest, SaveBackupResponse>streams(
                BackupServiceGrpc.getSaveBackupMethod(), (question, answers) -> send(header, answers));
    }

    private void send(BackupHeader header, StreamObserver<SaveBackupResponse> answers) {
        answers.onNext(piece(BackupRecord.newBuilder().setHeader(header), 0));
        List.of("one", "two").forEach(data -> answers.onNext(piece(part(data), 1)));
        answers.onNext(
                piece(BackupRecord.newBuilder().setEnd(end("onetwo").toBuilder().setOriginMs(origin)), 2));
        answers.onCompleted();
    }

    private static BackupRecord.Builder part(String data) {
        return BackupRecord.newBuilder().setPart(BackupPart.newBuilder().setData(ByteString.copyFromUtf8(data)));
    }

    private static BackupEnd end(String data) {
        ByteString all = ByteString.copyFromUtf8(data);
        try {
            return BackupEnd.newBuilder()
                    .setBytes(all.size())
                    .setSha256(ByteString.copyFrom(
                            MessageDigest.getInstance("SHA-256").digest(all.toByteArray())))
                    .build();
        } catch (NoSuchAlgorithmException e) {
            throw new AssertionError(e);
        }
    }

    private static SaveBackupResponse piece(BackupRecord.Builder record, long pools) {
        return SaveBackupResponse.newBuilder()
                .setRecord(record)
                .setPoolsSent(pools)
                .build();
    }
}
