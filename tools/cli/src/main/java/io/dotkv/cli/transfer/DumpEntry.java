package io.dotkv.cli.transfer;

import com.google.protobuf.ByteString;
import com.google.protobuf.Timestamp;
import io.dotkv.cli.api.DisplayText;
import io.dotkv.kernel.Key;
import io.dotkv.proto.replication.v1.Content;
import io.dotkv.proto.replication.v1.DataType;
import io.dotkv.proto.replication.v1.Expiry;
import io.dotkv.proto.replication.v1.MapValue;
import io.dotkv.proto.replication.v1.RegisterValue;
import io.dotkv.proto.replication.v1.RegisterValues;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * A key with its contents, as one line of a dump.
 *
 * @param content never empty; its register has the plain values
 */
public record DumpEntry(ByteString key, Content content) {
    /** A key with plain values only, newest first. */
    public static DumpEntry plain(ByteString key, List<ByteString> values) {
        RegisterValues.Builder register = RegisterValues.newBuilder();
        values.forEach(value -> register.addValues(value(value)));
        return new DumpEntry(key, Content.newBuilder().setRegister(register).build());
    }

    private static RegisterValue value(ByteString bytes) {
        return bytes.isValidUtf8()
                ? RegisterValue.newBuilder().setValueBytes(bytes).build()
                : RegisterValue.newBuilder().setRawValue(bytes).build();
    }

    /** The same, whose newest plain value expires. */
    DumpEntry expiringAt(Timestamp time) {
        Expiry.Builder expiry = Expiry.newBuilder().setType(DataType.REGISTER).setExpiresAt(time);
        return new DumpEntry(key, content.toBuilder().addExpiries(expiry).build());
    }

    /** Refuses what a strict key cannot hold. */
    void checkStrict() throws BadLine {
        if (!key.isValidUtf8() || key.size() > Key.MAX_STRICT_BYTES) {
            throw new BadLine("a strict key is text of up to " + Key.MAX_STRICT_BYTES + " bytes");
        } else if (hasTypes() || plainValues().size() != 1) {
            throw new BadLine("a strict key has one value, and no siblings or data types");
        }
    }

    /** The plain values, newest first. */
    public List<ByteString> plainValues() {
        return content.getRegister().getValuesList().stream()
                .map(DisplayText::bytes)
                .toList();
    }

    /** When the parts of a content expire. The keys are messages without the time. */
    static Map<Expiry, Timestamp> expiries(Content content) {
        Map<Expiry, Timestamp> times = new HashMap<>();
        content.getExpiriesList()
                .forEach(each -> times.put(each.toBuilder().clearExpiresAt().build(), each.getExpiresAt()));
        return times;
    }

    /** Whether a plain value expires. */
    boolean hasExpiringValue() {
        return content.getExpiriesList().stream().anyMatch(expiry -> expiry.getType() == DataType.REGISTER);
    }

    /** Whether there are counters, sets, flags, registers or maps. */
    public boolean hasTypes() {
        return !content.toBuilder().clearRegister().clearExpiries().build().equals(Content.getDefaultInstance());
    }

    /** The plain value, when there is one and nothing else. */
    Optional<ByteString> onlyValue() {
        return content.getRegister().getValuesCount() == 1 && !hasTypes() && content.getExpiriesCount() == 0
                ? Optional.of(plainValues().getFirst())
                : Optional.empty();
    }

    /** Whether some register, also inside of maps, has several values, which were written concurrently. */
    public boolean hasSiblings() {
        return !newest(content).equals(content);
    }

    /** The same with the newest value alone of each register. */
    public DumpEntry newest() {
        return new DumpEntry(key, newest(content));
    }

    private static Content newest(Content content) {
        Content.Builder newest = content.toBuilder();
        if (content.getRegister().getValuesCount() > 1) {
            newest.setRegister(
                    RegisterValues.newBuilder().addValues(content.getRegister().getValues(0)));
        }
        if (content.hasMap()) {
            MapValue.Builder map = MapValue.newBuilder();
            content.getMap().getFieldsMap().forEach((name, field) -> map.putFields(name, newest(field)));
            newest.setMap(map);
        }
        return newest.build();
    }
}
