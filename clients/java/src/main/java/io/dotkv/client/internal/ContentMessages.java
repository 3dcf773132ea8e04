package io.dotkv.client.internal;

import io.dotkv.client.data.Bytes;
import io.dotkv.client.data.Codec;
import io.dotkv.client.data.Content;
import io.dotkv.client.data.DataType;
import io.dotkv.client.data.StreamEntry;
import io.dotkv.proto.replication.v1.Expiry;
import io.dotkv.proto.replication.v1.RegisterValue;
import io.dotkv.proto.replication.v1.SetValue;
import java.util.Collections;
import java.util.EnumSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** Decodes the contents of keys, which reads, scans and feeds return. */
public final class ContentMessages {
    private ContentMessages() {}

    public static <V> Content<V> decode(io.dotkv.proto.replication.v1.Content content, Codec<V> codec) {
        Map<String, Content<V>> map = new LinkedHashMap<>();
        content.getMap().getFieldsMap().forEach((name, field) -> map.put(name, decode(field, codec)));
        Map<Bytes, Content<V>> rawMap = new LinkedHashMap<>();
        content.getMap()
                .getRawFieldsList()
                .forEach(field -> rawMap.put(Messages.bytes(field.getName()), decode(field.getContent(), codec)));
        Map<V, Double> sortedSet = new LinkedHashMap<>();
        content.getSortedSet()
                .getElementsList()
                .forEach(each -> sortedSet.put(
                        Messages.decode(codec, each.getValueBytes().concat(each.getRawValue())), each.getScore()));
        Content<V> decoded = new Content<>(
                typesIn(content),
                content.getRegister().getValuesList().stream()
                        .map(value -> decode(value, codec))
                        .toList(),
                content.hasLastWrite() ? Optional.of(decode(content.getLastWrite(), codec)) : Optional.empty(),
                content.getCounter().getValue(),
                decode(content.getSet(), codec),
                decode(content.getRemoveWinsSet(), codec),
                Collections.unmodifiableMap(map),
                content.getExpiriesList().stream()
                        .map(expiry -> decode(expiry, codec))
                        .toList(),
                Collections.unmodifiableMap(rawMap),
                Collections.unmodifiableMap(sortedSet),
                content.getList().getValuesList().stream()
                        .map(value -> decode(value, codec))
                        .toList(),
                Collections.unmodifiableSet(new LinkedHashSet<>(types(content.getLargeList()))),
                content.getList().getPositionsList().stream()
                        .map(Messages::bytes)
                        .toList());
        return content.hasStream()
                ? decoded.withStream(content.getStream().getEntriesList().stream()
                        .map(entry -> decode(entry, codec))
                        .toList())
                : decoded;
    }

    public static <V> StreamEntry<V> decode(io.dotkv.proto.replication.v1.StreamEntry entry, Codec<V> codec) {
        return new StreamEntry<>(
                entry.getId(),
                entry.getFieldsList().stream()
                        .map(field -> Map.entry(
                                Messages.bytes(field.getNameBytes().concat(field.getRawName())),
                                Messages.decode(codec, field.getValueBytes().concat(field.getRawValue()))))
                        .toList());
    }

    private static Set<DataType> typesIn(io.dotkv.proto.replication.v1.Content content) {
        Set<DataType> types = EnumSet.allOf(DataType.class);
        types.removeIf(type -> !switch (type) {
            case REGISTER -> content.hasRegister();
            case LAST_WRITE -> content.hasLastWrite();
            case COUNTER -> content.hasCounter();
            case SET -> content.hasSet();
            case REMOVE_WINS_SET -> content.hasRemoveWinsSet();
            case FLAG -> content.hasFlag();
            case DISABLE_WINS_FLAG -> content.hasDisableWinsFlag();
            case MAP -> content.hasMap();
            case SORTED_SET -> content.hasSortedSet();
            case LIST -> content.hasList();
            case UNKNOWN -> false;
        });
        return Collections.unmodifiableSet(types);
    }

    public static <V> Set<V> decode(SetValue set, Codec<V> codec) {
        Set<V> elements = new LinkedHashSet<>();
        set.getElementsList().forEach(element -> elements.add(codec.decode(Bytes.of(element))));
        set.getRawElementsList().forEach(element -> elements.add(Messages.decode(codec, element)));
        return Collections.unmodifiableSet(elements);
    }

    private static <V> V decode(RegisterValue value, Codec<V> codec) {
        return Messages.decode(codec, value.hasRawValue() ? value.getRawValue() : value.getValueBytes());
    }

    private static <V> Content.Expiry<V> decode(Expiry expiry, Codec<V> codec) {
        return new Content.Expiry<>(
                type(expiry.getType()),
                expiry.getElement().isEmpty()
                        ? Optional.empty()
                        : Optional.of(Messages.decode(codec, expiry.getElement())),
                expiry.getPosition(),
                Times.instant(expiry.getExpiresAt()));
    }

    public static List<DataType> types(List<io.dotkv.proto.replication.v1.DataType> types) {
        return types.isEmpty()
                ? List.of()
                : types.stream().map(ContentMessages::type).toList();
    }

    public static DataType type(io.dotkv.proto.replication.v1.DataType type) {
        return switch (type) {
            case REGISTER -> DataType.REGISTER;
            case LAST_WRITE -> DataType.LAST_WRITE;
            case COUNTER -> DataType.COUNTER;
            case SET -> DataType.SET;
            case REMOVE_WINS_SET -> DataType.REMOVE_WINS_SET;
            case FLAG -> DataType.FLAG;
            case DISABLE_WINS_FLAG -> DataType.DISABLE_WINS_FLAG;
            case MAP -> DataType.MAP;
            case SORTED_SET -> DataType.SORTED_SET;
            case LIST -> DataType.LIST;
            case STREAM, DATA_TYPE_UNSPECIFIED, UNRECOGNIZED -> DataType.UNKNOWN;
        };
    }
}
