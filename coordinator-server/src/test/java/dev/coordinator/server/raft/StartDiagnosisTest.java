package dev.coordinator.server.raft;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import com.alipay.sofa.jraft.entity.EnumOutter.ErrorType;
import com.alipay.sofa.jraft.error.RaftError;
import com.alipay.sofa.jraft.error.RaftException;
import dev.coordinator.server.raft.RaftNode.RaftStartException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.rocksdb.RocksDBException;
import org.rocksdb.Status;
import org.slf4j.LoggerFactory;

/** Why a node failed to start: only damage makes its data directory unusable. */
final class StartDiagnosisTest {

    private static final String A_LOST_DISK = "Replace a node";

    private final List<String> stopped = new ArrayList<>();
    private final StartDiagnosis diagnosis = new StartDiagnosis((why, cause) -> stopped.add(why));

    @AfterEach
    void close() {
        diagnosis.close();
    }

    @ParameterizedTest
    @EnumSource(names = {"NoSpace", "None"})
    void systemErrorsOfTheDatabaseAreNotDamage(Status.SubCode why) {
        libraryLogs(new RocksDBException("While appending to a file", new Status(Status.Code.IOError, why, null)));

        assertThat(diagnosis.failure("/data/log"))
                .hasMessageContainingAll("While appending to a file", "keep the directory")
                .hasMessageNotContaining(A_LOST_DISK)
                .matches(failure -> !failure.isDamaged());
    }

    @Test
    void fullDiskWhileReadingTheStateIsNotDamage() {
        IOException full =
                catchThrowableOfType(IOException.class, () -> Files.write(Path.of("/dev/full"), new byte[] {1}));
        diagnosis.stop("the snapshot at entry 7 could not be installed", full);

        assertThat(diagnosis.failure("/data/log"))
                .hasMessageContaining("keep the directory")
                .matches(failure -> !failure.isDamaged());
        assertThat(stopped).isEmpty();
    }

    /** As the library reports a vote that can't be written. */
    @Test
    void failedWriteOfTheVoteIsNotDamage() {
        diagnosis.stop(
                "the log failed",
                new RaftException(
                        ErrorType.ERROR_TYPE_META, RaftError.EIO, "%s can't be written: No space left", "raft_meta"));

        assertThat(diagnosis.failure("/data/log"))
                .hasMessageContainingAll("raft_meta can't be written: No space left", "keep the directory")
                .hasMessageNotContaining(A_LOST_DISK);
    }

    @Test
    void unknownReasonIsNotDamage() {
        assertThat(diagnosis.failure("/data/log"))
                .hasMessageContainingAll("Start the node again, and keep the directory", "Only if it fails here again")
                .matches(failure -> !failure.isDamaged());
    }

    @Test
    void corruptionIsDamage() {
        libraryLogs(new RocksDBException("block checksum mismatch", new Status(Status.Code.Corruption, null, null)));

        assertThat(diagnosis.failure("/data/log"))
                .hasMessageContainingAll("block checksum mismatch", A_LOST_DISK)
                .matches(RaftStartException::isDamaged);
    }

    @Test
    void invalidSnapshotAndMissingFileAreDamage() {
        diagnosis.stop("the snapshot could not be installed", new IOException("wrong checksum"));

        assertThat(diagnosis.failure("/data/log"))
                .hasMessageContainingAll("wrong checksum", A_LOST_DISK)
                .matches(RaftStartException::isDamaged);
    }

    @Test
    void firstFaultEndsTheStartAndLaterOnesTheProcess() throws Exception {
        diagnosis.markStarted("/data/log");
        diagnosis.stop("later", new IOException("later"));
        assertThat(stopped).containsExactly("later");

        try (StartDiagnosis another = new StartDiagnosis((why, cause) -> stopped.add(why))) {
            another.stop("at once", new IOException("at once"));
            assertThatExceptionOfType(RaftStartException.class).isThrownBy(() -> another.markStarted("/data/log"));
        }
        assertThat(stopped).containsExactly("later");
    }

    private static void libraryLogs(Exception failure) {
        LoggerFactory.getLogger("com.alipay.sofa.jraft.storage.Test").error("Fail to init", failure);
    }
}
