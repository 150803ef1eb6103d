package dev.coordinator.gateway.http;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonParser;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import com.google.protobuf.Timestamp;
import com.google.protobuf.Value;
import com.google.protobuf.util.JsonFormat;
import com.google.protobuf.util.Timestamps;
import dev.coordinator.testing.SearchDepth;
import dev.coordinator.v1.Change;
import dev.coordinator.v1.ChangeKind;
import io.grpc.MethodDescriptor.PrototypeMarshaller;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Format of JSON responses. */
@Tag("search")
final class GatewayJsonTest {

    @Test
    void responseHasAllFieldsExceptAbsentMessages() {
        Change change = Change.newBuilder()
                .setPool("a<\"b\"")
                .setKind(ChangeKind.CHANGE_KIND_GRANTED)
                .setCauseValue(99)
                .setEpoch(-1)
                .setTime(Timestamps.fromMillis(1_500))
                .build();

        assertThat(GatewayJson.print(change))
                .isEqualTo(
                        "{\"pool\":\"a\\u003c\\\"b\\\"\",\"kind\":\"CHANGE_KIND_GRANTED\",\"cause\":99,\"from\":\"\","
                                + "\"to\":\"\",\"epoch\":\"18446744073709551615\",\"time\":\"1970-01-01T00:00:01.500Z\","
                                + "\"logIndex\":\"0\",\"vacantForMs\":\"0\",\"candidates\":[],\"actor\":\"\",\"comment\":\"\","
                                + "\"missedCheckIns\":0,\"previousSilentForMs\":\"0\",\"text\":\"\",\"severity\":\"SEVERITY_UNSPECIFIED\","
                                + "\"planned\":false,\"outageMs\":\"0\"}");
    }

    @Test
    void randomResponsesOfAllRoutesEqualThoseOfTheProtobufLibrary() throws Exception {
        JsonFormat.Printer library = JsonFormat.printer().alwaysPrintFieldsWithNoPresence();
        for (RpcRoute route : RpcRoute.all()) {
            Message type = requireNonNull(
                    ((PrototypeMarshaller<Message>) route.method().getResponseMarshaller()).getMessagePrototype());
            for (int seed = 0; seed < SearchDepth.times(5); seed++) {
                Message response = random(type.newBuilderForType(), new SplittableRandom(seed));

                assertThat(JsonParser.parseString(GatewayJson.print(response)))
                        .as("%s, seed %d", route.path(), seed)
                        .isEqualTo(JsonParser.parseString(library.print(response)));
            }
        }
    }

    private static Message random(Message.Builder message, SplittableRandom random) {
        if (message instanceof Timestamp.Builder) {
            long unit = (long) Math.pow(1_000, random.nextInt(4));
            return Timestamps.fromNanos(random.nextLong() / unit * unit);
        }
        if (message instanceof Value.Builder value) {
            return value.setNumberValue(random.nextDouble()).build();
        }
        for (FieldDescriptor field : message.getDescriptorForType().getFields()) {
            for (int left = random.nextInt(3); left > 0; left--) {
                Object value = switch (field.getJavaType()) {
                    case INT -> random.nextBoolean() ? 0 : random.nextInt();
                    case LONG -> random.nextBoolean() ? 0 : random.nextLong();
                    case BOOLEAN -> random.nextBoolean();
                    case STRING -> Character.toString(random.nextInt(128)) + "é😀";
                    case ENUM -> field.getEnumType().findValueByNumberCreatingIfUnknown(random.nextInt(12));
                    case MESSAGE -> random(message.newBuilderForField(field), random);
                    default -> throw new AssertionError("GatewayJson must support the type of " + field);
                };
                if (field.isRepeated()) {
                    message.addRepeatedField(field, value);
                } else {
                    message.setField(field, value);
                }
            }
        }
        return message.build();
    }
}
