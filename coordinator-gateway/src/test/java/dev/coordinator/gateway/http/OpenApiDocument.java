package dev.coordinator.gateway.http;

import com.google.gson.GsonBuilder;
import com.google.gson.JsonArray;
import com.google.gson.JsonObject;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import dev.coordinator.gateway.http.CheckInHandler.LongPollTimeout;
import dev.coordinator.v1.Primary;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;

/** Generator of the OpenAPI description from the routes, the messages and their comments. */
final class OpenApiDocument {

    private static final String TOKEN = "bearer";

    private final ProtoComments protoComments;
    private final JsonSchemas jsonSchemas;

    OpenApiDocument(ProtoComments protoComments) {
        this.protoComments = protoComments;
        this.jsonSchemas = new JsonSchemas(protoComments);
    }

    /** Returns the indented document with a final newline. */
    String document(List<RpcRoute> rpcRoutes, List<LoadBalancerProbe> loadBalancerProbes) {
        JsonObject paths = new JsonObject();
        rpcRoutes.forEach(rpcRoute -> add(
                paths,
                rpcRoute,
                operation(
                        rpcRoute,
                        rpcRoute.descriptor().getName(),
                        protoComments.of(rpcRoute.descriptor().getFullName()))));
        loadBalancerProbes.forEach(
                loadBalancerProbe -> add(paths, loadBalancerProbe.rpcRoute(), operation(loadBalancerProbe)));
        JsonObject info = object("title", "Coordinator");
        info.addProperty("version", "v1");
        info.addProperty(
                "description",
                "Coordinator keeps exactly one primary among the instances of an application. This is its HTTP API; see"
                        + " docs/guide/http.md.");
        JsonObject license = object("name", "Apache-2.0");
        license.addProperty("identifier", "Apache-2.0");
        info.add("license", license);
        JsonObject document = object("openapi", "3.1.0");
        document.add("info", info);
        JsonArray servers = new JsonArray();
        servers.add(object("url", "/"));
        document.add("servers", servers);
        document.add("security", security());
        document.add("tags", tags(rpcRoutes));
        document.add("paths", paths);
        JsonObject components = new JsonObject();
        components.add("schemas", jsonSchemas.all());
        components.add("securitySchemes", securitySchemes());
        document.add("components", components);
        return new GsonBuilder()
                        .setPrettyPrinting()
                        .disableHtmlEscaping()
                        .create()
                        .toJson(document)
                + "\n";
    }

    /** Security requirement: no credentials, or a token. */
    private static JsonArray security() {
        JsonObject token = new JsonObject();
        token.add(TOKEN, new JsonArray());
        JsonArray security = new JsonArray();
        security.add(new JsonObject());
        security.add(token);
        return security;
    }

    private static JsonObject securitySchemes() {
        JsonObject scheme = object("type", "http");
        scheme.addProperty("scheme", "bearer");
        scheme.addProperty("description", "Token of a principal; required if api.access defines permissions.");
        JsonObject schemes = new JsonObject();
        schemes.add(TOKEN, scheme);
        return schemes;
    }

    private static void add(JsonObject paths, RpcRoute rpcRoute, JsonObject operation) {
        String path = rpcRoute.path().toString();
        JsonObject item = paths.has(path) ? paths.getAsJsonObject(path) : new JsonObject();
        item.add(rpcRoute.httpMethod().name().toLowerCase(Locale.ROOT), operation);
        paths.add(path, item);
    }

    private JsonObject operation(LoadBalancerProbe loadBalancerProbe) {
        JsonObject operation =
                operation(loadBalancerProbe.rpcRoute(), loadBalancerProbe.name(), loadBalancerProbe.comment());
        if (loadBalancerProbe.redirects()) {
            JsonObject schema = object("type", "string");
            schema.add("enum", strings(LoadBalancerProbe.SCHEMES.stream().sorted()));
            operation
                    .getAsJsonArray("parameters")
                    .add(parameter(
                            LoadBalancerProbe.REDIRECT,
                            "query",
                            "Responds with 307 to the address of the primary, with this scheme.",
                            schema));
            JsonObject responses = operation.getAsJsonObject("responses");
            JsonObject good = object("description", "The primary.");
            good.add("content", json(jsonSchemas.message(Primary.getDescriptor())));
            responses.add("200", good);
            responses.add("307", object("description", "Redirect to the primary."));
        }
        return operation;
    }

    private JsonArray tags(List<RpcRoute> rpcRoutes) {
        JsonArray tags = new JsonArray();
        rpcRoutes.stream()
                .map(rpcRoute -> rpcRoute.descriptor().getService())
                .distinct()
                .forEach(service -> {
                    JsonObject tag = object("name", service.getName());
                    tag.addProperty("description", protoComments.of(service.getFullName()));
                    tags.add(tag);
                });
        return tags;
    }

    private JsonObject operation(RpcRoute rpcRoute, String name, String comment) {
        JsonObject operation = object("operationId", name);
        operation.addProperty("summary", CommentSentences.first(comment));
        operation.addProperty("description", comment);
        JsonArray tags = new JsonArray();
        tags.add(rpcRoute.descriptor().getService().getName());
        operation.add("tags", tags);
        JsonArray parameters = parameters(rpcRoute);
        if (!parameters.isEmpty()) {
            operation.add("parameters", parameters);
        }
        if (rpcRoute.takesBody()) {
            operation.add("requestBody", requestBody(rpcRoute));
        }
        operation.add("responses", responses(rpcRoute));
        return operation;
    }

    private JsonArray parameters(RpcRoute rpcRoute) {
        JsonArray parameters = new JsonArray();
        rpcRoute.pathFields().forEach(field -> parameters.add(parameter(field, field.getName(), "path")));
        rpcRoute.queryFields().forEach(field -> parameters.add(parameter(field, field.getJsonName(), "query")));
        if (rpcRoute.isCheckIn()) {
            JsonObject schema = object("type", "string");
            schema.addProperty("pattern", LongPollTimeout.PATTERN);
            parameters.add(parameter(
                    LongPollTimeout.PARAMETER,
                    "query",
                    "Long polling: how long to wait for a change before the response, such as 25s; at most 60s.",
                    schema));
        }
        if (rpcRoute.isWatch()) {
            parameters.add(parameter(
                    WatchHandler.LAST_EVENT_ID,
                    "header",
                    "Id of the last received event; takes precedence over cursor.",
                    object("type", "string")));
        }
        return parameters;
    }

    private static JsonObject parameter(String name, String in, String description, JsonObject schema) {
        JsonObject parameter = object("name", name);
        parameter.addProperty("in", in);
        parameter.addProperty("required", false);
        parameter.addProperty("description", description);
        parameter.add("schema", schema);
        return parameter;
    }

    private JsonObject parameter(FieldDescriptor field, String name, String in) {
        JsonObject parameter = object("name", name);
        parameter.addProperty("in", in);
        parameter.addProperty("required", in.equals("path"));
        parameter.addProperty("description", protoComments.of(field.getFullName()));
        parameter.add("schema", jsonSchemas.value(field, true));
        return parameter;
    }

    private JsonObject requestBody(RpcRoute rpcRoute) {
        Descriptor type = rpcRoute.bodyField()
                .map(FieldDescriptor::getMessageType)
                .orElse(rpcRoute.descriptor().getInputType());
        List<FieldDescriptor> elsewhere = rpcRoute.bodyField().isPresent() ? List.of() : rpcRoute.pathFields();
        JsonObject body = new JsonObject();
        body.addProperty("required", false);
        body.add("content", json(jsonSchemas.request(type, elsewhere)));
        return body;
    }

    private JsonObject responses(RpcRoute rpcRoute) {
        Descriptor type = rpcRoute.descriptor().getOutputType();
        JsonObject good = object("description", protoComments.of(type.getFullName()));
        good.add("content", rpcRoute.isStream() ? events(jsonSchemas.message(type)) : json(jsonSchemas.message(type)));
        JsonObject bad = object("description", "Error; docs/reference/api-errors.md lists the codes and reasons.");
        bad.add("content", json(jsonSchemas.status()));
        JsonObject responses = new JsonObject();
        responses.add("200", good);
        responses.add("default", bad);
        return responses;
    }

    private static JsonObject json(JsonObject schema) {
        JsonObject media = new JsonObject();
        media.add("schema", schema);
        JsonObject content = new JsonObject();
        content.add("application/json", media);
        return content;
    }

    private static JsonObject events(JsonObject data) {
        JsonObject schema = object("type", "string");
        schema.addProperty(
                "description",
                "Server-sent events: id is the cursor of a watch, event is the kind of message, data is "
                        + data.get("$ref").getAsString()
                        + " as JSON on one line. An event named failure contains the reason why the stream ends.");
        JsonObject media = new JsonObject();
        media.add("schema", schema);
        JsonObject content = new JsonObject();
        content.add("text/event-stream", media);
        return content;
    }

    static JsonObject object(String name, String value) {
        JsonObject object = new JsonObject();
        object.addProperty(name, value);
        return object;
    }

    static JsonArray strings(Stream<String> values) {
        JsonArray array = new JsonArray();
        values.forEach(array::add);
        return array;
    }
}
