package io.dotkv.transfer;

import com.google.common.collect.Lists;
import com.google.gson.JsonElement;
import com.google.gson.JsonParseException;
import com.google.gson.JsonParser;
import com.google.gson.Strictness;
import com.google.gson.stream.JsonReader;
import com.google.gson.stream.JsonToken;
import com.google.gson.stream.MalformedJsonException;
import io.dotkv.cli.api.Json;
import io.dotkv.cli.format.ContentJson;
import io.dotkv.cli.format.Fields;
import io.dotkv.cli.format.TypeNames;
import io.dotkv.cli.input.BadLine;
import io.dotkv.client.collections.StoredRecord;
import io.dotkv.client.data.Bytes;
import io.dotkv.client.data.Content;
import io.dotkv.client.data.DataType;
import io.dotkv.kernel.types.PagedString;
import java.io.EOFException;
import java.io.IOException;
import java.io.StringReader;
import java.time.Instant;
import java.util.Base64;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Reads and writes one entry in JSON. It refuses invalid input with an explanation. Not thread-safe. */
final class JsonEntry {
    private static final String SHAPE = "one object such as {\"key\":\"…\",\"value\":\"…\"}";

    private @Nullable Bytes key;
    private @Nullable Bytes value;
    private @Nullable Content<Bytes> content;

    private @Nullable Long offset;
    private @Nullable Instant expiresAt;
    private @Nullable Boolean isIncremented;
    private @Nullable Integer database;
    private boolean isStringPart;
    private List<StoredRecord> records = List.of();

    private JsonEntry() {}

    static String write(DumpEntry entry) {
        Fields line = new Fields()
                .with("database", Optional.of(entry.database()).filter(number -> number != 0))
                .bytes("key", "rawKey", entry.name());
        entry.part().ifPresent(part -> line.with("offset", part.offset()).with("expiresAt", part.expiresAt()));
        if (entry.isStringPart()) {
            return Json.of(line.with(
                    "stringPart",
                    Base64.getEncoder()
                            .encodeToString(entry.plainValues().getFirst().toByteArray())));
        } else if (entry.content().has(TypeNames.STREAM)) {
            return Json.of(line.with(
                    "stream", Lists.transform(entry.part().orElseThrow().records(), StreamJson::write)));
        }
        Fields whole = entry.onlyValue()
                .map(value -> line.bytes("value", "rawValue", value))
                .orElseGet(() -> line.with("content", ContentJson.DUMP.fields(entry.content())));
        return Json.of(entry.isIncremented() ? whole.with("incremented", true) : whole);
    }

    static DumpEntry read(String line) throws BadLine {
        JsonEntry entry = new JsonEntry();
        try (JsonReader reader = new JsonReader(new StringReader(line))) {
            reader.setStrictness(Strictness.STRICT);
            entry.read(reader);
        } catch (EOFException e) {
            throw new BadLine("it ends within its JSON; a line holds " + SHAPE);
        } catch (MalformedJsonException | JsonParseException | IllegalStateException e) {
            throw new BadLine(
                    String.valueOf(e.getMessage()).contains("Unpaired surrogate")
                            ? "its text has half of a surrogate pair"
                            : "it is not JSON; a line holds " + SHAPE);
        } catch (IOException impossible) {
            throw new IllegalStateException("text is always read", impossible);
        }
        return entry.entry();
    }

    private void read(JsonReader reader) throws IOException, BadLine {
        reader.beginObject();
        while (reader.hasNext()) {
            String name = reader.nextName();
            switch (name) {
                case "key" -> key = once("key", key, Bytes.of(text(name, reader)));
                case "rawKey", "raw_key" -> key = once("key", key, base64(name, text(name, reader)));
                case "value" -> value = once("value", value, Bytes.of(text(name, reader)));
                case "rawValue", "raw_value" -> value = once("value", value, base64(name, text(name, reader)));
                case "content" -> content = once("content", content, content(reader));
                case "stringPart" -> {
                    value = once("value", value, base64(name, text(name, reader)));
                    isStringPart = true;
                }
                case "stream" -> {
                    content = once("content", content, Contents.STREAM);
                    records = StreamJson.read(JsonParser.parseReader(reader));
                }
                case "database" -> database = once(name, database, database(JsonParser.parseReader(reader)));
                case "offset" ->
                    offset = once("offset", offset, ContentParser.number(JsonParser.parseReader(reader), "offset"));
                case "expiresAt", "expires_at" ->
                    expiresAt = once("expiresAt", expiresAt, ContentParser.time(JsonParser.parseReader(reader)));
                case "incremented" -> isIncremented = once(name, isIncremented, flag(name, reader));
                default ->
                    throw new BadLine("it has \"" + name
                            + "\"; only key, rawKey, value, rawValue and content may stand in it, and offset and expiresAt with elements,"
                            + " and incremented with a counter, and database, stream and stringPart");
            }
        }
        reader.endObject();
        if (reader.peek() != JsonToken.END_DOCUMENT) {
            throw new BadLine("something follows its JSON; a line holds " + SHAPE);
        }
    }

    private DumpEntry entry() throws BadLine {
        if (key == null) {
            throw new BadLine("it has no key and no rawKey");
        }
        if ((value == null) == (content == null)) {
            throw new BadLine(
                    value == null ? "it has no value, no rawValue and no content" : "it has a value and a content");
        }
        DumpEntry entry =
                value == null ? new DumpEntry(key, Objects.requireNonNull(content)) : DumpEntry.plain(key, value);
        entry = database == null ? entry : entry.into(database);
        if (Boolean.TRUE.equals(isIncremented)) {
            if (!entry.isOnlyCounter()) {
                throw new BadLine("incremented is for a content that has a counter and nothing else");
            }
            entry = entry.incremented();
        }
        return offset == null && expiresAt == null && records.isEmpty() && !isStringPart ? entry : part(entry);
    }

    private DumpEntry part(DumpEntry entry) throws BadLine {
        Set<DataType> types = entry.content().types();
        if (isStringPart && (offset == null || offset < 0 || offset > PagedString.MAX_BYTES)) {
            throw new BadLine("a stringPart needs an offset from 0 to " + PagedString.MAX_BYTES);
        }
        if (offset == null
                || offset < 0
                || types.size() != 1
                || !(isStringPart || CollectionWriter.TYPES.containsAll(types))) {
            throw new BadLine(
                    "offset and expiresAt are for a part of a large collection: an offset from 0, and one set, map,"
                            + " sortedSet or list as its content, or a stream. Other expiries stand in the content");
        }
        return new DumpEntry(
                entry.key(),
                entry.content(),
                Optional.of(new DumpEntry.Part(offset, Optional.ofNullable(expiresAt), records)));
    }

    private static Content<Bytes> content(JsonReader reader) throws BadLine {
        Content<Bytes> content = ContentParser.content(JsonParser.parseReader(reader));
        if (content.isEmpty() && content.expiries().isEmpty()) {
            throw new BadLine("its content is empty");
        }
        return content;
    }

    private static int database(JsonElement json) throws BadLine {
        if (!json.isJsonPrimitive() || !json.getAsString().matches("([0-9]|1[0-5])(\\.0)?")) {
            throw new BadLine("its database is not a number from 0 to 15");
        }
        return (int) json.getAsDouble();
    }

    private static <T> T once(String what, @Nullable T before, T now) throws BadLine {
        if (before != null) {
            throw new BadLine("it has its " + what + " twice");
        }
        return now;
    }

    private static boolean flag(String name, JsonReader reader) throws IOException, BadLine {
        if (reader.peek() != JsonToken.BOOLEAN) {
            throw new BadLine("its " + name + " is not true or false");
        }
        return reader.nextBoolean();
    }

    private static String text(String name, JsonReader reader) throws IOException, BadLine {
        if (reader.peek() != JsonToken.STRING) {
            throw new BadLine("its " + name + " is not text: write it in quotes");
        }
        return reader.nextString();
    }

    static Bytes base64(String name, String text) throws BadLine {
        try {
            return Bytes.copyOf(
                    Base64.getDecoder().decode(text.replace('-', '+').replace('_', '/')));
        } catch (IllegalArgumentException malformed) {
            throw new BadLine("its " + name + " is not base64");
        }
    }
}
