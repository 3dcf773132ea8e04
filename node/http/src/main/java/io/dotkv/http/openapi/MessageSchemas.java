package io.dotkv.http.openapi;

import com.google.gson.JsonArray;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.EnumDescriptor;
import com.google.protobuf.Descriptors.EnumValueDescriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Descriptors.GenericDescriptor;

/**
 * The JSON schemas of messages. A message has one for requests, where every field is optional, and one for answers,
 * which always have the fields without presence.
 */
final class MessageSchemas {

    private final ProtoComments comments;
    private final JsonObject named;

    /** @param named gets the schemas that others refer to */
    MessageSchemas(ProtoComments comments, JsonObject named) {
        this.comments = comments;
        this.named = named;
    }

    JsonObject of(Descriptor type, boolean isAnswer) {
        return switch (type.getFullName()) {
            case "google.protobuf.Timestamp" -> schema("string", "format", "date-time");
            case "google.protobuf.Duration" -> schema("string", "pattern", "^-?[0-9]+(\\.[0-9]{1,9})?s$");
            case "google.protobuf.Any" -> schema("object");
            default -> {
                String name = nameOf(type) + (isAnswer || type.getName().endsWith("Request") ? "" : "Input");
                if (!named.has(name)) {
                    JsonObject schema = schema("object", "description", comments.of(type));
                    named.add(name, schema);
                    addFields(schema, type, isAnswer);
                }
                yield reference(name);
            }
        };
    }

    private void addFields(JsonObject schema, Descriptor type, boolean isAnswer) {
        JsonObject properties = new JsonObject();
        JsonArray required = new JsonArray();
        for (FieldDescriptor field : type.getFields()) {
            JsonObject property = of(field, isAnswer);
            property.addProperty("description", comments.of(field));
            properties.add(field.getJsonName(), property);
            if (isAnswer && !field.hasPresence()) {
                required.add(field.getJsonName());
            }
        }
        schema.add("properties", properties);
        if (!required.isEmpty()) {
            schema.add("required", required);
        }
        // Later releases add fields to answers.
        if (!isAnswer) {
            schema.addProperty("additionalProperties", false);
        }
    }

    JsonObject of(FieldDescriptor field, boolean isAnswer) {
        if (!field.isRepeated()) {
            return one(field, isAnswer);
        }
        JsonObject many = schema(field.isMapField() ? "object" : "array");
        if (field.isMapField()) {
            many.add("additionalProperties", one(field.getMessageType().findFieldByName("value"), isAnswer));
        } else {
            many.add("items", one(field, isAnswer));
        }
        return many;
    }

    private JsonObject one(FieldDescriptor field, boolean isAnswer) {
        return switch (field.getType()) {
            case STRING -> schema("string");
            case BYTES -> schema("string", "format", "byte");
            case BOOL -> schema("boolean");
            case INT32, SINT32, SFIXED32 -> schema("integer", "format", "int32");
            case UINT32, FIXED32 -> parse("{type: 'integer', minimum: 0, maximum: 4294967295}");
            case INT64, SINT64, SFIXED64 -> large("^-?[0-9]+$", isAnswer);
            case UINT64, FIXED64 -> large("^[0-9]+$", isAnswer);
            case DOUBLE, FLOAT ->
                parse("{anyOf: [{type: 'number'}, {type: 'string', enum: ['Infinity', '-Infinity', 'NaN']}]}");
            case ENUM -> of(field.getEnumType());
            case MESSAGE, GROUP -> of(field.getMessageType(), isAnswer);
        };
    }

    /** JavaScript would round a number of 64 bits. */
    private static JsonObject large(String pattern, boolean isAnswer) {
        JsonObject schema = isAnswer ? schema("string") : parse("{type: ['string', 'integer']}");
        schema.addProperty("pattern", pattern);
        return schema;
    }

    private JsonObject of(EnumDescriptor type) {
        JsonArray names = new JsonArray();
        StringBuilder description = new StringBuilder(comments.of(type)).append('\n');
        for (EnumValueDescriptor value : type.getValues()) {
            names.add(value.getName());
            description.append("\n- `").append(value.getName()).append("`: ").append(comments.of(value));
        }
        JsonObject schema = schema("string", "description", description.toString());
        schema.add("enum", names);
        named.add(nameOf(type), schema);
        return reference(nameOf(type));
    }

    /** Such as {@code strict.Entry}. */
    private static String nameOf(GenericDescriptor type) {
        return type.getFullName().replaceFirst("^dotkv\\.(\\w+)\\.v1", "$1");
    }

    private static JsonObject reference(String name) {
        JsonObject reference = new JsonObject();
        reference.addProperty("$ref", "#/components/schemas/" + name);
        return reference;
    }

    private static JsonObject schema(String type) {
        JsonObject schema = new JsonObject();
        schema.addProperty("type", type);
        return schema;
    }

    private static JsonObject schema(String type, String keyword, String value) {
        JsonObject schema = schema(type);
        schema.addProperty(keyword, value);
        return schema;
    }

    /** Reads JSON whose names need no quotes. */
    static JsonObject parse(String json) {
        return JsonParser.parseString(json).getAsJsonObject();
    }
}
