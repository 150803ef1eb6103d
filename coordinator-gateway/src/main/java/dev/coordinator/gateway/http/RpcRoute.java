package dev.coordinator.gateway.http;

import static java.util.Objects.requireNonNull;

import com.google.api.AnnotationsProto;
import com.google.api.HttpRule;
import com.google.protobuf.Descriptors;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import dev.coordinator.gateway.http.Route.PathTemplate;
import dev.coordinator.v1.BackupServiceGrpc;
import dev.coordinator.v1.CheckInRequest;
import dev.coordinator.v1.CheckpointServiceGrpc;
import dev.coordinator.v1.ClusterOperationsServiceGrpc;
import dev.coordinator.v1.ClusterServiceGrpc;
import dev.coordinator.v1.ClusterUpgradeServiceGrpc;
import dev.coordinator.v1.EventServiceGrpc;
import dev.coordinator.v1.JobServiceGrpc;
import dev.coordinator.v1.LeaseServiceGrpc;
import dev.coordinator.v1.MoveServiceGrpc;
import dev.coordinator.v1.OverviewServiceGrpc;
import dev.coordinator.v1.PolicyServiceGrpc;
import dev.coordinator.v1.PoolOperationsServiceGrpc;
import dev.coordinator.v1.PoolServiceGrpc;
import dev.coordinator.v1.SetupServiceGrpc;
import dev.coordinator.v1.WatchResponse;
import io.grpc.MethodDescriptor;
import io.grpc.ServiceDescriptor;
import io.grpc.protobuf.ProtoMethodDescriptorSupplier;
import io.netty.buffer.ByteBuf;
import io.netty.handler.codec.http.HttpMethod;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Route that maps to a gRPC method: turns an HTTP request into the message of a call.
 *
 * @param httpMethod the HTTP method
 * @param body name of the field that the body contains; {@code *}: all fields that are not in the path; empty: no body
 */
record RpcRoute(
        HttpMethod httpMethod,
        PathTemplate path,
        String body,
        MethodDescriptor<Message, Message> method,
        Descriptors.MethodDescriptor descriptor) {

    private static final String ALL = "*";

    private static final List<ServiceDescriptor> SERVICES = List.of(
            LeaseServiceGrpc.getServiceDescriptor(),
            PoolServiceGrpc.getServiceDescriptor(),
            PoolOperationsServiceGrpc.getServiceDescriptor(),
            CheckpointServiceGrpc.getServiceDescriptor(),
            MoveServiceGrpc.getServiceDescriptor(),
            PolicyServiceGrpc.getServiceDescriptor(),
            SetupServiceGrpc.getServiceDescriptor(),
            BackupServiceGrpc.getServiceDescriptor(),
            JobServiceGrpc.getServiceDescriptor(),
            OverviewServiceGrpc.getServiceDescriptor(),
            EventServiceGrpc.getServiceDescriptor(),
            ClusterServiceGrpc.getServiceDescriptor(),
            ClusterOperationsServiceGrpc.getServiceDescriptor(),
            ClusterUpgradeServiceGrpc.getServiceDescriptor());

    /** Returns the routes that the protos define, in their order. */
    static List<RpcRoute> all() {
        return SERVICES.stream()
                .flatMap(service -> service.getMethods().stream())
                .flatMap(RpcRoute::annotated)
                .toList();
    }

    private static Stream<RpcRoute> annotated(MethodDescriptor<?, ?> method) {
        HttpRule rule = descriptor(method).getOptions().getExtension(AnnotationsProto.http);
        // The name of the field is the HTTP method, and its value the path.
        return rule.getAllFields().entrySet().stream()
                .filter(each -> each.getKey().getContainingOneof() != null)
                .map(each -> of(
                        method,
                        HttpMethod.valueOf(each.getKey().getName().toUpperCase(Locale.ROOT)),
                        (String) each.getValue(),
                        rule.getBody()));
    }

    @SuppressWarnings("unchecked")
    static RpcRoute of(MethodDescriptor<?, ?> method, HttpMethod httpMethod, String path, String body) {
        return new RpcRoute(
                httpMethod,
                PathTemplate.parse(path),
                body,
                (MethodDescriptor<Message, Message>) method,
                descriptor(method));
    }

    private static Descriptors.MethodDescriptor descriptor(MethodDescriptor<?, ?> method) {
        var schema = (ProtoMethodDescriptorSupplier) Objects.requireNonNull(method.getSchemaDescriptor());
        return schema.getMethodDescriptor();
    }

    boolean isStream() {
        return !method.getType().serverSendsOneMessage();
    }

    /** Whether the method is a watch, whose events have a cursor. */
    boolean isWatch() {
        return descriptor.getOutputType().equals(WatchResponse.getDescriptor());
    }

    /** Whether the method is a check-in, which supports long polling. */
    boolean isCheckIn() {
        return descriptor.getInputType().equals(CheckInRequest.getDescriptor());
    }

    boolean takesBody() {
        return !body.isEmpty();
    }

    /** Returns the field that the body contains; empty if it is the whole message, or there is no body. */
    Optional<FieldDescriptor> bodyField() {
        return body.isEmpty() || body.equals(ALL)
                ? Optional.empty()
                : Optional.of(descriptor.getInputType().findFieldByName(body));
    }

    List<FieldDescriptor> pathFields() {
        return path.variables()
                .map(name -> descriptor.getInputType().findFieldByName(name))
                .toList();
    }

    /** Returns the fields that query parameters may set. */
    List<FieldDescriptor> queryFields() {
        return body.equals(ALL)
                ? List.of()
                : descriptor.getInputType().getFields().stream()
                        .filter(field -> !pathFields().contains(field))
                        .filter(field -> bodyField().filter(field::equals).isEmpty())
                        .toList();
    }

    Message parseRequest(Map<String, String> path, Map<String, List<String>> parameters, ByteBuf content)
            throws RequestRejectedException {
        Message.Builder message = requireNonNull(
                        ((MethodDescriptor.PrototypeMarshaller<Message>) method.getRequestMarshaller())
                                .getMessagePrototype())
                .newBuilderForType();
        if (content.isReadable()) {
            Optional<FieldDescriptor> field = bodyField();
            GatewayJsonReader.read(
                    content.nioBuffer(), field.isPresent() ? message.getFieldBuilder(field.get()) : message);
        }
        readPath(path, message);
        readParameters(parameters, message);
        return message.build();
    }

    /** Sets the fields in the path. The body may repeat them, but not contradict them. */
    private void readPath(Map<String, String> values, Message.Builder message) throws RequestRejectedException {
        for (Map.Entry<String, String> each : values.entrySet()) {
            FieldDescriptor field = descriptor.getInputType().findFieldByName(each.getKey());
            String value = RequestTarget.decodeSegment(each.getKey(), each.getValue());
            Object bodyValue = message.getField(field);
            if (!bodyValue.equals(field.getDefaultValue()) && !bodyValue.equals(value)) {
                throw invalid(
                        each.getKey(),
                        "must be the same as in the path, " + HttpError.quoted(value) + ", not "
                                + HttpError.quoted(bodyValue.toString()));
            }
            message.setField(field, value);
        }
    }

    private void readParameters(Map<String, List<String>> parameters, Message.Builder message)
            throws RequestRejectedException {
        Set<FieldDescriptor> seen = new HashSet<>();
        for (Map.Entry<String, List<String>> each : parameters.entrySet()) {
            String name = HttpError.quoted(each.getKey());
            FieldDescriptor field = GatewayJsonReader.field(descriptor.getInputType(), each.getKey())
                    .filter(queryFields()::contains)
                    .orElseThrow(() -> invalid(name, "unknown parameter; " + knownParameters()));
            if (each.getValue().size() > 1 || !seen.add(field)) {
                throw invalid(name, "must be set only once");
            }
            String text = each.getValue().getFirst();
            message.setField(
                    field,
                    ScalarParser.parse(field, text)
                            .orElseThrow(() -> invalid(
                                    name, "must be " + ScalarParser.rule(field) + ", not " + HttpError.quoted(text))));
        }
    }

    private String knownParameters() {
        List<String> known =
                queryFields().stream().map(FieldDescriptor::getJsonName).toList();
        return known.isEmpty() ? "this path has none" : "use one of: " + String.join(", ", known);
    }

    private static RequestRejectedException invalid(String place, String rule) {
        return new RequestRejectedException(HttpError.invalidField("INVALID_FIELD", place, rule));
    }
}
