package dev.coordinator.server.simulation;

import com.google.protobuf.InvalidProtocolBufferException;
import dev.coordinator.journal.v1.Entry;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;

/** Bytes that a simulation has produced. Its seed determines them, and their order. */
record SimulationOutput(Kind kind, String hex) {

    enum Kind {
        ENTRY,
        RESPONSE,
        SNAPSHOT
    }

    static SimulationOutput of(Kind kind, byte[] bytes) {
        return new SimulationOutput(kind, HexFormat.of().formatHex(bytes));
    }

    /** Reads what {@link #line} returned. */
    static SimulationOutput parse(String line) {
        int space = line.indexOf(' ');
        return new SimulationOutput(Kind.valueOf(line.substring(0, space)), line.substring(space + 1));
    }

    String line() {
        return kind + " " + hex;
    }

    /** The content with one field per line, and then the bytes, which may differ although the content is equal. */
    String describe() throws InvalidProtocolBufferException {
        byte[] bytes = HexFormat.of().parseHex(hex);
        String content = switch (kind) {
            case ENTRY -> Entry.parseFrom(bytes).toString();
            case RESPONSE -> new String(bytes, StandardCharsets.UTF_8);
            case SNAPSHOT -> ReferenceLog.read(bytes).toString().replace(", ", "\n");
        };
        return kind + "\n" + content + "\nbytes: " + hex;
    }
}
