package dev.coordinator.gateway.http;

import static dev.coordinator.server.fuzz.FuzzTarget.require;

import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import com.google.protobuf.util.JsonFormat;
import dev.coordinator.server.fuzz.FuzzTarget;
import dev.coordinator.v1.CheckInRequest;
import dev.coordinator.v1.ScheduleSwitchOverRequest;
import dev.coordinator.v1.UpdatePoolSettingsRequest;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;

/**
 * Fuzz target for JSON requests. The protobuf library's more lenient parser must read every accepted text as the same
 * message.
 */
public final class JsonTarget implements FuzzTarget {

    private static final List<Message> KINDS = List.of(
            CheckInRequest.getDefaultInstance(),
            UpdatePoolSettingsRequest.getDefaultInstance(),
            ScheduleSwitchOverRequest.getDefaultInstance());

    @Override
    public boolean accepts(byte[] input) throws InvalidProtocolBufferException {
        boolean taken = false;
        for (Message kind : KINDS) {
            Optional<Message> read = read(kind, input);
            if (read.isPresent()) {
                taken = true;
                Message.Builder library = kind.newBuilderForType();
                JsonFormat.parser().merge(new String(input, StandardCharsets.UTF_8), library);
                require(library.build().equals(read.get()), "the library reads it as something else");
            }
        }
        return taken;
    }

    private static Optional<Message> read(Message kind, byte[] input) {
        Message.Builder message = kind.newBuilderForType();
        try {
            GatewayJsonReader.read(ByteBuffer.wrap(input), message);
            return Optional.of(message.build());
        } catch (RequestRejectedException rejected) {
            return Optional.empty();
        }
    }

    @Override
    public List<byte[]> seeds() {
        return List.of(
                        "{\"pool\": \"p\", \"instance_id\": \"a\", \"incarnation\": \"18446744073709551615\", \"seq\": 1}",
                        "{\"supersedes\": [1, \"2\"], \"electable\": false, \"priority\": -3, \"labels\": {\"a\": \"b\"}}",
                        "{\"info\": {\"a\": [1.5e3, null, true, {\"b\": \"\\ud83d\\ude42\"}], \"c\": {}}}",
                        "{\"settings\": {\"leaseTtlMs\": \"120000\", \"failback\": true, \"minCandidates\": 2}}",
                        "{\"pool\": \"p\", \"at\": \"2027-01-31T00:00:00.5Z\", \"to\": \"b\"}")
                .stream()
                .map(text -> text.getBytes(StandardCharsets.UTF_8))
                .toList();
    }
}
