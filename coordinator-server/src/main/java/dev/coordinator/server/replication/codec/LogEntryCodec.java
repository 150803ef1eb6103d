package dev.coordinator.server.replication.codec;

import com.google.protobuf.InvalidProtocolBufferException;
import dev.coordinator.journal.v1.Entry;
import dev.coordinator.lease.ClusterTime;
import dev.coordinator.lease.Command;
import dev.coordinator.lease.LeaseStateMachine.EntryTimestamp;
import dev.coordinator.lease.Requester;
import dev.coordinator.server.cluster.NodeChange;
import dev.coordinator.server.cluster.RosterUpdate;

/** Log entries ↔ bytes. */
public final class LogEntryCodec {

    /** Format that this release writes, and the highest that it reads. */
    static final int FORMAT = 1;

    private LogEntryCodec() {}

    public static byte[] encode(LogEntry logEntry) {
        Entry.Builder entry = Entry.newBuilder()
                .setFormat(FORMAT)
                .setStampMs(logEntry.entryTimestamp().time().millis())
                .setWallMs(logEntry.entryTimestamp().wallMillis())
                .addAllRuns(CommandCodec.encode(logEntry.commands()));
        logEntry.roster().ifPresent(next -> RosterCodec.encode(next, entry));
        OutboxCodec.encode(logEntry.deliveryProgressUpdate(), entry);
        logEntry.keys().ifPresent(update -> KeyCodec.encode(update, entry));
        return entry.build().toByteArray();
    }

    /**
     * Decodes the bytes that {@link #encode} returned.
     *
     * @throws DecodingException if the bytes are not an entry of a known format
     */
    public static LogEntry decode(byte[] bytes) {
        try {
            Entry entry = UnknownFieldCheck.parseKnownFields(Entry.parser(), bytes);
            requireFormat(entry.getFormat());
            UnknownFieldCheck.requireNothingSkipped(entry, bytes);
            EntryTimestamp entryTimestamp = new EntryTimestamp(new ClusterTime(entry.getStampMs()), entry.getWallMs());
            return new LogEntry(
                    entryTimestamp,
                    CommandCodec.decode(entry.getRunsList()),
                    RosterCodec.decode(entry),
                    OutboxCodec.decode(entry),
                    KeyCodec.decode(entry));
        } catch (InvalidProtocolBufferException | IllegalArgumentException e) {
            throw new DecodingException("unreadable entry of " + bytes.length + " bytes", e);
        }
    }

    /**
     * Rejects a command whose decoded form would differ. The leader applies the command that it received, and the other
     * nodes apply what they decode. A lone surrogate, which has no encoding, would therefore make their states diverge
     * (S8).
     *
     * @throws IllegalArgumentException with the name of the offending text
     */
    public static void requireEncodable(Command command) {
        switch (command) {
            case Command.Renewal _, Command.Barrier _, Command.RaiseRules _ -> {
                // They contain no free text.
            }
            case Command.CheckIn checkIn -> {
                if (!InstanceCodec.isEncodable(checkIn.attributes())) {
                    throw notEncodable("the address, a reason or a label of instance " + checkIn.instance());
                }
                if (checkIn.write().isPresent()
                        && !CodecSupport.isWellFormed(checkIn.write().get().values())) {
                    throw notEncodable("a checkpoint of pool " + checkIn.pool());
                }
                if (!checkIn.jobs().isEmpty() && !JobCodec.isEncodable(checkIn.jobs())) {
                    throw notEncodable("the report about the jobs of instance " + checkIn.instance());
                }
            }
            case Command.Leave leave -> {
                if (!leave.failure().stream().allMatch(failure -> CodecSupport.isWellFormed(failure.reason()))) {
                    throw notEncodable("the failure of instance " + leave.instance());
                }
            }
            case Command.UpdateCheckpoints update -> {
                requireEncodable(update.requester(), "the checkpoints of pool " + update.pool());
                if (!CodecSupport.isWellFormed(update.values())) {
                    throw notEncodable("a checkpoint of pool " + update.pool());
                }
            }
            case Command.SetPoolSettings set -> requireEncodable(set.requester(), "the settings of pool " + set.pool());
            case Command.ChangePolicy change -> requireEncodable(change.requester(), "a change of the policy");
            case Command.Operate operate ->
                requireEncodable(operate.requester(), "an operation on pool " + operate.pool());
        }
    }

    private static void requireEncodable(Requester requester, String subject) {
        if (!OperatorActionCodec.isEncodable(requester)) {
            throw notEncodable("the requester's name or comment for " + subject);
        }
    }

    /**
     * Same check for a change of the nodes.
     *
     * @throws IllegalArgumentException with the name of the offending text
     */
    public static void requireEncodable(RosterUpdate next) {
        if (!next.change().map(NodeChange::requester).stream().allMatch(RosterCodec::isEncodable)) {
            throw notEncodable("the requester's name or comment for a change of the nodes");
        }
    }

    private static IllegalArgumentException notEncodable(String what) {
        return new IllegalArgumentException(what + " is not valid Unicode: it contains a lone surrogate");
    }

    static void requireFormat(int format) {
        if (format != FORMAT) {
            throw new DecodingException("format " + format + " is not supported; this release reads format " + FORMAT);
        }
    }
}
