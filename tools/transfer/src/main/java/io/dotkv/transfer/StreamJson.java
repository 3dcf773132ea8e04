package io.dotkv.transfer;

import com.google.common.collect.Lists;
import com.google.gson.JsonElement;
import com.google.gson.JsonNull;
import com.google.gson.JsonObject;
import io.dotkv.cli.format.ContentJson;
import io.dotkv.cli.format.Fields;
import io.dotkv.cli.input.BadLine;
import io.dotkv.client.collections.StoredRecord;
import io.dotkv.client.data.Bytes;
import io.dotkv.client.data.StreamEntry;
import io.dotkv.kernel.collections.StreamId;
import io.dotkv.kernel.collections.StreamRecord;
import java.util.List;
import java.util.Map;

/**
 * The records of a stream in a dump. An entry is readable, and has the name by which consumer groups know it. All other
 * records are bytes in base64.
 */
final class StreamJson {

    private StreamJson() {}

    static Fields write(StoredRecord record) {
        if (RecordCodec.decode(record).orElse(null) instanceof StreamRecord.Entry entry) {
            List<Map.Entry<Bytes, Bytes>> fields =
                    Lists.partition(Lists.transform(entry.fields(), LocalScan::bytes), 2).stream()
                            .map(pair -> Map.entry(pair.getFirst(), pair.getLast()))
                            .toList();
            return ContentJson.entry(new StreamEntry<>(entry.id().toString(), fields))
                    .with("name", record.name());
        }
        return new Fields()
                .with("name", record.name())
                .with("rank", record.rank())
                .with("value", record.value());
    }

    static List<StoredRecord> read(JsonElement json) throws BadLine {
        List<StoredRecord> records = ContentParser.list(Map.of("stream", json), "stream", StreamJson::record);
        if (records.isEmpty()
                || records.stream().map(StoredRecord::name).distinct().count() < records.size()) {
            throw new BadLine("its stream has no records, or two with the same name");
        }
        return records;
    }

    private static StoredRecord record(JsonElement json) throws BadLine {
        boolean isEntry = json instanceof JsonObject object && object.has("id");
        Map<String, JsonElement> parts = ContentParser.fields(json, isEntry ? "id fields name" : "name rank value");
        Bytes name = ContentParser.bytes(parts.get("name"));
        StoredRecord record = isEntry
                ? entry(name, parts)
                : new StoredRecord(
                        name, ContentParser.bytes(parts.get("rank")), ContentParser.bytes(parts.get("value")));
        if (RecordCodec.decode(record).isEmpty()) {
            throw new BadLine(
                    "a record of its stream is none that a dump writes; an entry needs its name, and at least one field");
        }
        return record;
    }

    private static StoredRecord entry(Bytes name, Map<String, JsonElement> parts) throws BadLine {
        String text = ContentParser.text(parts.getOrDefault("id", JsonNull.INSTANCE));
        StreamId id = StreamId.parse(text, 0)
                .filter(parsed -> text.contains("-") && parsed.isAbove(StreamId.ZERO))
                .orElseThrow(() -> new BadLine("an id in its stream is not one such as 1700000000000-0"));
        var words = ContentParser.list(parts, "fields", StreamJson::field).stream()
                .flatMap(List::stream)
                .map(RecordCodec::stored)
                .toList();
        StoredRecord unnamed = RecordCodec.encode(new StreamRecord.Entry(id, StreamRecord.Origin.UNKNOWN, words));
        return new StoredRecord(name, unnamed.rank(), unnamed.value());
    }

    private static List<Bytes> field(JsonElement json) throws BadLine {
        Map<String, JsonElement> parts = ContentParser.fields(json, "name rawName value rawValue");
        return List.of(either(parts, "name", "rawName"), either(parts, "value", "rawValue"));
    }

    private static Bytes either(Map<String, JsonElement> parts, String asText, String asBytes) throws BadLine {
        JsonElement text = parts.get(asText);
        if ((text != null) == parts.containsKey(asBytes)) {
            throw new BadLine("a field in its stream needs either " + asText + " or " + asBytes);
        }
        return text == null ? ContentParser.bytes(parts.get(asBytes)) : Bytes.of(ContentParser.text(text));
    }
}
