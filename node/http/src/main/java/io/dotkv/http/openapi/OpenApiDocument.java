package io.dotkv.http.openapi;

import com.google.common.base.Ascii;
import com.google.gson.GsonBuilder;
import com.google.gson.JsonArray;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import com.google.protobuf.Descriptors;
import com.google.protobuf.Descriptors.FieldDescriptor;
import io.dotkv.http.route.ApiRoute;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Objects;

/**
 * Describes routes in OpenAPI 3.1. Their parameters and messages come from the protos. The resource has what is left:
 * the problem details, and the headers and statuses of the routes for values.
 */
public final class OpenApiDocument {

    private static final String RESOURCE = "openapi-base.json";

    private final ProtoComments comments = new ProtoComments();
    private final JsonObject document = base();
    private final JsonObject given = document.getAsJsonObject("paths");
    private final MessageSchemas schemas =
            new MessageSchemas(comments, document.getAsJsonObject("components").getAsJsonObject("schemas"));

    private OpenApiDocument() {}

    /** @param version of the program */
    public static String of(List<ApiRoute<?, ?>> routes, String version) {
        OpenApiDocument made = new OpenApiDocument();
        JsonObject paths = new JsonObject();
        for (ApiRoute<?, ?> route : routes) {
            paths.asMap()
                    .computeIfAbsent(route.path(), _ -> new JsonObject())
                    .getAsJsonObject()
                    .add(methodOf(route), made.operation(route));
        }
        made.document.add("paths", paths);
        made.document.getAsJsonObject("info").addProperty("version", version);
        return new GsonBuilder()
                        .setPrettyPrinting()
                        .disableHtmlEscaping()
                        .create()
                        .toJson(made.document) + "\n";
    }

    private static JsonObject base() {
        try (InputStream in = Objects.requireNonNull(OpenApiDocument.class.getResourceAsStream(RESOURCE), RESOURCE)) {
            return MessageSchemas.parse(new String(in.readAllBytes(), StandardCharsets.UTF_8));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static String methodOf(ApiRoute<?, ?> route) {
        return Ascii.toLowerCase(route.method().name());
    }

    private JsonObject operation(ApiRoute<?, ?> route) {
        Descriptors.MethodDescriptor rpc = ApiRoute.schemaOf(route.rpc());
        JsonObject operation = route.format() == ApiRoute.Format.BYTES
                ? given.getAsJsonObject(route.path()).getAsJsonObject(methodOf(route))
                : ofMessages(route, rpc);
        String service = rpc.getService().getName().replace("Service", "");
        operation.addProperty(
                "operationId",
                Ascii.toLowerCase(service) + rpc.getName() + (route.streams() && route.hasBody() ? "ByBody" : ""));
        operation.add("tags", JsonParser.parseString("[" + service + "]"));
        JsonArray parameters = operation.getAsJsonArray("parameters");
        route.parameters().forEach(field -> parameters.add(parameter(field)));
        parameters.add(component("parameters/timeout"));
        if (!route.isRead() && rpc.getInputType().findFieldByName("request_id") != null) {
            parameters.add(component("parameters/idempotencyKey"));
        }
        if (rpc.getInputType().findFieldByName("retry") != null) {
            parameters.add(component("parameters/retry"));
        }
        operation.getAsJsonObject("responses").add("4XX", component("responses/problem"));
        operation.getAsJsonObject("responses").add("5XX", component("responses/problem"));
        // The resource refers to it for siblings.
        var _ = schemas.of(rpc.getOutputType(), true);
        return operation;
    }

    private JsonObject ofMessages(ApiRoute<?, ?> route, Descriptors.MethodDescriptor rpc) {
        JsonObject operation = MessageSchemas.parse("{parameters: [], responses: {}}");
        operation.addProperty("description", comments.of(rpc));
        if (route.hasBody()) {
            operation.add("requestBody", content(schemas.of(rpc.getInputType(), false)));
        }
        if (route.streams()) {
            operation.getAsJsonArray("parameters").add(component("parameters/lastEventId"));
            operation.getAsJsonObject("responses").add("200", component("responses/events"));
        } else {
            JsonObject answer = content(schemas.of(rpc.getOutputType(), true));
            answer.addProperty("description", comments.of(rpc.getOutputType()));
            operation.getAsJsonObject("responses").add("200", answer);
        }
        return operation;
    }

    private JsonObject parameter(FieldDescriptor field) {
        JsonObject parameter = MessageSchemas.parse("{in: 'query'}");
        parameter.addProperty("name", field.getJsonName());
        parameter.addProperty("description", comments.of(field));
        boolean isDuration = field.getType() == FieldDescriptor.Type.MESSAGE
                && field.getMessageType().getName().equals("Duration");
        parameter.add("schema", isDuration ? component("schemas/Time") : schemas.of(field, false));
        return parameter;
    }

    private static JsonObject content(JsonObject schema) {
        return MessageSchemas.parse("{content: {'application/json': {schema: " + schema + "}}}");
    }

    private static JsonObject component(String path) {
        return MessageSchemas.parse("{'$ref': '#/components/" + path + "'}");
    }
}
