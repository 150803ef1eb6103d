package dev.coordinator.job.internal;

import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Mark by which a primary recognizes a record from a backup: its epoch is more than 2^32 below that of the primary.
 *
 * <p>If the gap would be smaller, the restore sets the record's epoch to 1.
 */
public final class RestoreMark {

    private static final long RESTORE_STEP = 1L << 32;

    /** The lowest epoch; 0 would mean that the writer is unknown. */
    private static final String MARK = "1";

    /** The rest of the text stays as it is, so a record never grows. */
    private static final Pattern EPOCH = Pattern.compile("\"epoch\"\\s*:\\s*\"?([1-9][0-9]{0,15})(?![0-9.eE])");

    private RestoreMark() {}

    /** Whether the cluster was restored between the write of the record and the grant of this epoch. */
    public static boolean isOn(JobRecord record, long epoch) {
        return record.epoch() > 0 && epoch - record.epoch() > RESTORE_STEP;
    }

    /** Returns the text of the record, with a lower epoch if the grant after {@code lastEpoch} wouldn't show the restore. */
    public static String addTo(String record, long lastEpoch) {
        Matcher epoch = EPOCH.matcher(record);
        return epoch.find() && lastEpoch - Long.parseLong(epoch.group(1)) < RESTORE_STEP
                ? record.substring(0, epoch.start(1)) + MARK + record.substring(epoch.end(1))
                : record;
    }
}
