package dev.coordinator.server.replication.codec;

import static dev.coordinator.server.fuzz.FuzzTarget.require;

import dev.coordinator.server.fuzz.FuzzTarget;
import java.util.List;
import java.util.stream.LongStream;

/** Fuzz target for log entries, including webhook progress. */
public final class LogEntryTarget implements FuzzTarget {

    @Override
    public boolean accepts(byte[] input) {
        LogEntry read;
        try {
            read = LogEntryCodec.decode(input);
        } catch (DecodingException refused) {
            return false;
        }
        require(
                LogEntryCodec.decode(LogEntryCodec.encode(read)).equals(read),
                "what was read is written as something else");
        return true;
    }

    @Override
    public List<byte[]> seeds() {
        return LongStream.range(0, 12)
                .mapToObj(seed -> LogEntryCodec.encode(new RandomValues(seed).group()))
                .toList();
    }
}
