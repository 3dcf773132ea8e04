package io.dotkv.acceptance;

import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonPrimitive;
import com.google.gson.JsonStreamParser;
import java.util.Set;
import java.util.TreeSet;

/** What JSON output says, as a set. Output with additional fields has all facts of the output without them. */
enum JsonFacts {
    /** The path of each field. */
    NAMES,
    /** The path and the type of each field. */
    TYPES,
    /** Each value at its position, and the length of each list. Contexts are left out: they change with the boots. */
    VALUES;

    Set<String> of(String output) {
        Set<String> facts = new TreeSet<>();
        add("", parse(output), facts);
        return facts;
    }

    /** The JSON values of an output, which follow each other with or without line breaks inside. */
    static JsonArray parse(String output) {
        JsonArray all = new JsonArray();
        if (!output.isBlank()) {
            new JsonStreamParser(output).forEachRemaining(all::add);
        }
        return all;
    }

    private void add(String path, JsonElement element, Set<String> facts) {
        if (element instanceof JsonObject object) {
            object.asMap().forEach((name, field) -> add(path + "." + name, field, facts));
        } else if (element instanceof JsonArray list) {
            for (int index = 0; index < list.size(); index++) {
                add(path + "[" + (this == VALUES ? index : "") + "]", list.get(index), facts);
            }
        }
        switch (this) {
            case NAMES -> facts.add(path);
            case TYPES -> facts.add(path + " is " + typeOf(element));
            case VALUES -> {
                if (element instanceof JsonArray list) {
                    facts.add(path + " has " + list.size());
                } else if (element instanceof JsonPrimitive value && !path.endsWith(".context")) {
                    facts.add(path + " = " + value.getAsString());
                }
            }
        }
    }

    private static String typeOf(JsonElement element) {
        if (element instanceof JsonPrimitive value) {
            return value.isNumber() ? "a number" : value.isBoolean() ? "a boolean" : "a string";
        }
        return element.isJsonArray() ? "a list" : element.isJsonObject() ? "an object" : "null";
    }
}
