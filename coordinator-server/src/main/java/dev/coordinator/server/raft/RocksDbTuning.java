package dev.coordinator.server.raft;

import com.alipay.sofa.jraft.storage.impl.RocksDBLogStorage;
import com.alipay.sofa.jraft.util.StorageOptionsFactory;
import java.lang.reflect.Field;
import java.util.ArrayList;
import java.util.List;
import org.rocksdb.BlockBasedTableConfig;
import org.rocksdb.ColumnFamilyOptions;
import org.rocksdb.DBOptions;
import org.rocksdb.InfoLogLevel;
import org.rocksdb.WALRecoveryMode;

/**
 * RocksDB options of the log.
 *
 * <p>A tail torn by a power cut is accepted: nothing in it was acknowledged. Damage before the tail is rejected, here
 * and by {@link RocksDbFileVerifier}. With the default options one flipped byte silently dropped 251 of 501
 * acknowledged entries.
 */
final class RocksDbTuning {

    private static final long MIB = 1 << 20;
    private static final long MEMTABLE_BYTES = 8 * MIB;
    private static final int MEMTABLES = 2;
    private static final long WAL_BYTES = 64 * MIB;
    private static final long INFO_LOG_BYTES = MIB;
    private static final int INFO_LOGS = 5;

    /**
     * RocksDB's default rises with its releases, and after a rollback the previous release of the server must read the
     * tables. Raise this only to a format that the RocksDB of that release knows.
     */
    private static final int TABLE_FORMAT = 6;

    /**
     * In any format, RocksDB 11 by default marks an index block whose keys are evenly spaced, as those of a log often are.
     * RocksDB 10 rejects such a block as damaged.
     */
    private static final double NO_UNIFORM_BLOCKS = -1;

    private RocksDbTuning() {}

    /** The options exist as long as the process; each log copies them. */
    static void register() {
        StorageOptionsFactory.registerRocksDBOptions(RocksDBLogStorage.class, database());
        StorageOptionsFactory.registerRocksDBColumnFamilyOptions(RocksDBLogStorage.class, columns());
    }

    /**
     * Makes a log that is not open yet write tables that the previous release can read. Registered options can't do that,
     * because JRaft copies only those that it knows. But it adds its copy to a list just before it opens the database.
     */
    static void pinTableFormat(RocksDBLogStorage log) {
        List<ColumnFamilyOptions> pinning = new ArrayList<>() {
            @Override
            public boolean add(ColumnFamilyOptions columns) {
                BlockBasedTableConfig tables = (BlockBasedTableConfig) columns.tableFormatConfig();
                tables.setFormatVersion(TABLE_FORMAT).setUniformCvThreshold(NO_UNIFORM_BLOCKS);
                return super.add(columns.setTableFormatConfig(tables));
            }
        };
        try {
            Field field = RocksDBLogStorage.class.getDeclaredField("cfOptions");
            field.setAccessible(true);
            field.set(log, pinning);
        } catch (ReflectiveOperationException changed) {
            throw new LinkageError("this version of JRaft has no list of options", changed);
        }
    }

    private static DBOptions database() {
        return StorageOptionsFactory.getDefaultRocksDBOptions()
                .setWalRecoveryMode(WALRecoveryMode.TolerateCorruptedTailRecords)
                .setMaxTotalWalSize(WAL_BYTES)
                .setMaxBackgroundJobs(2)
                .setInfoLogLevel(InfoLogLevel.WARN_LEVEL)
                .setMaxLogFileSize(INFO_LOG_BYTES)
                .setKeepLogFileNum(INFO_LOGS)
                .setStatsDumpPeriodSec(0);
    }

    /** A log entry is rarely read again, and soon covered by a snapshot: small memtables suffice. */
    private static ColumnFamilyOptions columns() {
        return StorageOptionsFactory.getDefaultRocksDBColumnFamilyOptions()
                .setWriteBufferSize(MEMTABLE_BYTES)
                .setMaxWriteBufferNumber(MEMTABLES)
                .setMinWriteBufferNumberToMerge(1)
                .setTargetFileSizeBase(MEMTABLE_BYTES)
                .setMaxBytesForLevelBase(WAL_BYTES);
    }
}
