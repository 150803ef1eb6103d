package dev.coordinator.server.raft;

import static org.assertj.core.api.Assertions.assertThat;

import com.alipay.sofa.jraft.conf.ConfigurationManager;
import com.alipay.sofa.jraft.core.DefaultJRaftServiceFactory;
import com.alipay.sofa.jraft.entity.EnumOutter.EntryType;
import com.alipay.sofa.jraft.entity.LogEntry;
import com.alipay.sofa.jraft.entity.LogId;
import com.alipay.sofa.jraft.option.LogStorageOptions;
import com.alipay.sofa.jraft.option.RaftOptions;
import dev.coordinator.server.raft.TimedLogStorage.WriteLatencyWindow;
import dev.coordinator.server.replication.LogMetrics;
import dev.coordinator.testing.ManualTime;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Detection of replaced entries: the library replaces applied entries and only logs it, so the node must stop.
 * Legitimate replacements must continue to work.
 */
final class ReplacedEntriesTest {

    @TempDir
    Path root;

    private final List<String> faults = new ArrayList<>();
    private final ManualTime time = new ManualTime();

    @SuppressWarnings("NullAway.Init")
    private TimedLogStorage log;

    /** JRaft keeps the first options that a process uses, so those of a node must be there before. */
    @BeforeAll
    static void prepareStorage(@TempDir Path nativeLibraries) throws IOException {
        JRaftProcessSetup.prepare("group");
        JRaftProcessSetup.prepareStorage(nativeLibraries);
    }

    @BeforeEach
    void openWithFiveEntries() {
        open();
        assertThat(append(1, 1, 5)).isEqualTo(5);
    }

    private void open() {
        log = new TimedLogStorage(
                root.toString(),
                new RaftOptions(),
                new WriteLatencyWindow(LogMetrics.NONE, time),
                new FatalErrorLatch((why, cause) -> faults.add(why)),
                time);
        LogStorageOptions options = new LogStorageOptions();
        options.setGroupId("group");
        options.setConfigurationManager(new ConfigurationManager());
        options.setLogEntryCodecFactory(DefaultJRaftServiceFactory.newInstance().createLogEntryCodecFactory());
        assertThat(log.init(options)).isTrue();
    }

    @AfterEach
    void close() {
        log.shutdown();
    }

    @Test
    void differentEntryAtAnOccupiedIndexIsRejected() {
        assertThat(append(2, 3, 6)).isZero();

        assertThat(faults)
                .singleElement()
                .asString()
                .startsWith("entry 3 of the leader's log, of term 2, differs from the one");
        assertThat(log.getLastLogIndex()).isEqualTo(5);
        assertThat(log.getEntry(3))
                .isNotNull()
                .extracting(entry -> entry.getId().getTerm())
                .isEqualTo(1L);
    }

    @Test
    void entriesMayBeReplacedAfterTheLogWasTruncated() {
        log.truncateSuffix(2);

        assertThat(append(2, 3, 6)).isEqualTo(4);
        assertThat(faults).isEmpty();
    }

    @Test
    void logMayContinueAfterAnInstalledSnapshot() {
        log.truncatePrefix(21);

        assertThat(append(2, 21, 22)).isEqualTo(2);
        assertThat(faults).isEmpty();
    }

    /** So no crash can leave the node without a log, or with an entry that no leader wrote. */
    @Test
    void resetKeepsTheDatabaseAndLeavesNoEntry() throws IOException {
        String identity = Files.readString(root.resolve("IDENTITY"));

        assertThat(log.reset(4)).isTrue();
        close();
        open();

        assertThat(root.resolve("IDENTITY")).hasContent(identity);
        assertThat(log.getFirstLogIndex()).isEqualTo(4);
        assertThat(LongStream.rangeClosed(1, 5)).allMatch(index -> log.getEntry(index) == null);
    }

    /** A thread of the library may be about to read one. */
    @Test
    void entriesThatASnapshotCoversRemainReadableForAWhile() {
        log.truncatePrefix(4);
        append(1, 6, 6);
        assertThat(log.getEntry(1)).isNotNull();

        time.advance(TimedLogStorage.COMPACTION_DELAY);
        append(1, 7, 7);

        assertThat(log.getEntry(3)).isNull();
        assertThat(log.getFirstLogIndex()).isEqualTo(4);
    }

    @Test
    void logThatWasResetMayReplaceItsFirstEntry() {
        log.reset(5);
        assertThat(log.getEntry(5)).isNull();
        assertThat(append(2, 5, 6)).isEqualTo(2);

        log.reset(31);
        assertThat(append(2, 31, 33)).isEqualTo(3);
        assertThat(faults).isEmpty();

        assertThat(append(3, 31, 31)).isZero();
        assertThat(faults).hasSize(1);
    }

    private int append(long term, long from, long to) {
        return log.appendEntries(LongStream.rangeClosed(from, to)
                .mapToObj(index -> {
                    LogEntry entry = new LogEntry(EntryType.ENTRY_TYPE_DATA);
                    entry.setId(new LogId(index, term));
                    entry.setData(ByteBuffer.wrap(("entry " + index).getBytes(StandardCharsets.UTF_8)));
                    return entry;
                })
                .toList());
    }
}
