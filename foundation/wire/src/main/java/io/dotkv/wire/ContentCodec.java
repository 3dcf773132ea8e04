package io.dotkv.wire;

import com.google.protobuf.ByteString;
import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.collections.Element;
import io.dotkv.kernel.collections.StreamRecord;
import io.dotkv.kernel.collections.StreamRecords;
import io.dotkv.kernel.types.Content;
import io.dotkv.proto.replication.v1.CounterValue;
import io.dotkv.proto.replication.v1.DataType;
import io.dotkv.proto.replication.v1.FlagState;
import io.dotkv.proto.replication.v1.FlagValue;
import io.dotkv.proto.replication.v1.ListElements;
import io.dotkv.proto.replication.v1.MapValue;
import io.dotkv.proto.replication.v1.RawField;
import io.dotkv.proto.replication.v1.RegisterValue;
import io.dotkv.proto.replication.v1.RegisterValues;
import io.dotkv.proto.replication.v1.SetValue;
import io.dotkv.proto.replication.v1.SortedSetElement;
import io.dotkv.proto.replication.v1.SortedSetValue;
import io.dotkv.proto.replication.v1.StreamField;
import io.dotkv.proto.replication.v1.StreamValue;
import java.util.SortedSet;

/** Encodes the contents of a key, for a node and for a client that reads the rows of one storage. Any thread. */
public final class ContentCodec {
    private ContentCodec() {}

    /** The content of a key, or of a field of a map, as a message. */
    public static io.dotkv.proto.replication.v1.Content encode(Content content) {
        var message = io.dotkv.proto.replication.v1.Content.newBuilder();
        for (var type : content.types()) {
            switch (type) {
                case REGISTER -> message.setRegister(registers(content));
                case LAST_WRITE ->
                    message.setLastWrite(register(content.lastWrite().orElseThrow()));
                case COUNTER ->
                    message.setCounter(
                            CounterValue.newBuilder().setValue(content.counter().orElseThrow()));
                case ADD_WINS_SET -> message.setSet(set(content.addWinsSet()));
                case REMOVE_WINS_SET -> message.setRemoveWinsSet(set(content.removeWinsSet()));
                case ENABLE_WINS_FLAG -> message.setFlag(FlagValue.newBuilder().setState(FlagState.ON));
                case DISABLE_WINS_FLAG ->
                    message.setDisableWinsFlag(FlagValue.newBuilder().setState(FlagState.OFF));
                case MAP -> message.setMap(map(content));
                case SORTED_SET -> message.setSortedSet(sortedSet(content));
                case LIST -> message.setList(list(content));
                case STREAM -> message.setStream(stream(content));
            }
        }
        content.large().forEach(type -> message.addLarge(encode(type)));
        content.expiries()
                .forEach(expiry -> message.addExpiriesBuilder()
                        .setType(encode(expiry.type()))
                        .setElement(AlgebraCodec.encode(expiry.element()))
                        .setPosition(expiry.position())
                        .setExpiresAt(AlgebraCodec.timestamp(expiry.millis())));
        return message.build();
    }

    private static RegisterValues registers(Content content) {
        RegisterValues.Builder values = RegisterValues.newBuilder();
        content.values().forEach(value -> values.addValues(register(value)));
        return values.build();
    }

    private static RegisterValue register(Bytes value) {
        ByteString bytes = AlgebraCodec.encode(value);
        return bytes.isValidUtf8()
                ? RegisterValue.newBuilder().setValueBytes(bytes).build()
                : RegisterValue.newBuilder().setRawValue(bytes).build();
    }

    public static SetValue set(SortedSet<Bytes> elements) {
        SetValue.Builder set = SetValue.newBuilder();
        for (Bytes element : elements) {
            ByteString bytes = AlgebraCodec.encode(element);
            if (bytes.isValidUtf8()) {
                set.addElementsBytes(bytes);
            } else {
                set.addRawElements(bytes);
            }
        }
        return set.build();
    }

    private static SortedSetValue sortedSet(Content content) {
        SortedSetValue.Builder set = SortedSetValue.newBuilder();
        for (Element element : content.sortedSet()) {
            ByteString name = AlgebraCodec.encode(element.name());
            SortedSetElement.Builder message = SortedSetElement.newBuilder().setScore(element.score());
            set.addElements(name.isValidUtf8() ? message.setValueBytes(name) : message.setRawValue(name));
        }
        return set.build();
    }

    private static ListElements list(Content content) {
        ListElements.Builder list = ListElements.newBuilder();
        for (Element element : content.list()) {
            list.addValues(register(element.value()));
            if (content.large().contains(io.dotkv.kernel.types.DataType.LIST)) {
                list.addPositions(AlgebraCodec.encode(element.order()));
            }
        }
        return list.build();
    }

    private static StreamValue stream(Content content) {
        StreamValue.Builder stream = StreamValue.newBuilder();
        for (Element record : content.stream()) {
            if (StreamRecords.isValid(record) && StreamRecords.decode(record) instanceof StreamRecord.Entry entry) {
                var message = stream.addEntriesBuilder().setId(entry.id().toString());
                for (int at = 0; at < entry.fields().size(); at += 2) {
                    message.addFields(field(
                            AlgebraCodec.encode(entry.fields().get(at)),
                            AlgebraCodec.encode(entry.fields().get(at + 1))));
                }
            }
        }
        return stream.build();
    }

    private static StreamField.Builder field(ByteString name, ByteString value) {
        StreamField.Builder named = name.isValidUtf8()
                ? StreamField.newBuilder().setNameBytes(name)
                : StreamField.newBuilder().setRawName(name);
        return value.isValidUtf8() ? named.setValueBytes(value) : named.setRawValue(value);
    }

    private static MapValue map(Content content) {
        MapValue.Builder map = MapValue.newBuilder();
        content.fields().forEach((name, field) -> {
            ByteString bytes = AlgebraCodec.encode(name);
            if (bytes.isValidUtf8()) {
                map.putFields(bytes.toStringUtf8(), encode(field));
            } else {
                map.addRawFields(RawField.newBuilder().setName(bytes).setContent(encode(field)));
            }
        });
        return map.build();
    }

    public static DataType encode(io.dotkv.kernel.types.DataType type) {
        return switch (type) {
            case REGISTER -> DataType.REGISTER;
            case LAST_WRITE -> DataType.LAST_WRITE;
            case COUNTER -> DataType.COUNTER;
            case ADD_WINS_SET -> DataType.SET;
            case REMOVE_WINS_SET -> DataType.REMOVE_WINS_SET;
            case ENABLE_WINS_FLAG -> DataType.FLAG;
            case DISABLE_WINS_FLAG -> DataType.DISABLE_WINS_FLAG;
            case MAP -> DataType.MAP;
            case SORTED_SET -> DataType.SORTED_SET;
            case LIST -> DataType.LIST;
            case STREAM -> DataType.STREAM;
        };
    }
}
