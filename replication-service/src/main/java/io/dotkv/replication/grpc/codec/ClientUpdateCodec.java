package io.dotkv.replication.grpc.codec;

import static io.dotkv.replication.grpc.codec.ReplicationAnswerCodec.share;

import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.FieldDescriptor;
import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.NodeId;
import io.dotkv.kernel.types.Content;
import io.dotkv.kernel.types.DataType;
import io.dotkv.kernel.types.Place;
import io.dotkv.kernel.types.Step;
import io.dotkv.kernel.types.TypeChange;
import io.dotkv.kernel.types.Update;
import io.dotkv.proto.replication.v1.ExpireRequest;
import io.dotkv.proto.replication.v1.FieldChange;
import io.dotkv.proto.replication.v1.FlagChange;
import io.dotkv.proto.replication.v1.ReadRequest;
import io.dotkv.proto.replication.v1.ReadResponse;
import io.dotkv.proto.replication.v1.RegisterChange;
import io.dotkv.proto.replication.v1.RegisterValue;
import io.dotkv.proto.replication.v1.SetChange;
import io.dotkv.proto.replication.v1.SetValue;
import io.dotkv.proto.replication.v1.UpdateRequest;
import io.dotkv.replication.api.ContentResult;
import io.dotkv.replication.api.Operation;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/** Encodes updates of data types and decodes contents for the client. Any thread. */
public final class ClientUpdateCodec {
    private ClientUpdateCodec() {}

    /** The message of an update; empty when it does its steps in an order that no message can ask for. */
    public static Optional<UpdateRequest> updateRequest(Operation.Write write, Update update) {
        FieldChange.Builder root = FieldChange.newBuilder();
        update.steps().forEach(step -> add(step, root));
        UpdateRequest.Builder request = UpdateRequest.newBuilder()
                .setSloppy(write.isSloppy())
                .setRawKey(share(write.key().bytes()))
                .setConsistency(ConsistencyCodec.encode(write.level()))
                .setRequestId(write.requestId());
        root.getAllFields().forEach((field, change) -> {
            FieldDescriptor same = UpdateRequest.getDescriptor().findFieldByName(field.getName());
            // A register of the key itself has none: that is the plain value, which a put writes.
            if (same != null) {
                request.setField(same, change);
            }
        });
        if (update.expiresMillis() != 0) {
            request.setExpiresAt(TimeCodec.timestamp(update.expiresMillis()));
        }
        UpdateRequest made = request.build();
        List<Step> understood =
                new ReplicationUpdateCodec(new RequestCheck("The update"), Integer.MAX_VALUE).steps(made);
        return understood.equals(update.steps()) ? Optional.of(made) : Optional.empty();
    }

    /** The message of an update that only changes the expiry. */
    public static ExpireRequest expireRequest(Operation.Write write, Update update) {
        ExpireRequest.Builder request = ExpireRequest.newBuilder()
                .setRawKey(share(write.key().bytes()))
                .setConsistency(ConsistencyCodec.encode(write.level()));
        return update.expiresMillis() == 0
                ? request.build()
                : request.setExpiresAt(TimeCodec.timestamp(update.expiresMillis()))
                        .build();
    }

    private static void add(Step step, FieldChange.Builder root) {
        FieldChange.Builder at = root;
        Place place = step.place();
        for (Bytes field : place.fields()) {
            at = at.getMapBuilder().putFieldsBuilderIfAbsent(share(field).toStringUtf8());
        }
        switch (place.type()) {
            case COUNTER -> {
                if (step.change() instanceof TypeChange.Increase(long amount)) {
                    at.getCounterBuilder().setAdd(amount);
                } else {
                    at.getCounterBuilder().setReset(true);
                }
            }
            case ADD_WINS_SET -> add(step.change(), at.getSetBuilder());
            case REMOVE_WINS_SET -> add(step.change(), at.getRemoveWinsSetBuilder());
            case ENABLE_WINS_FLAG -> add(step.change(), at.getFlagBuilder());
            case DISABLE_WINS_FLAG -> add(step.change(), at.getDisableWinsFlagBuilder());
            case REGISTER -> add(step.change(), at.getRegisterBuilder());
            case LAST_WRITE -> add(step.change(), at.getLastWriteBuilder());
            case MAP -> {
                if (step.change() instanceof TypeChange.Remove(Bytes field)) {
                    at.getMapBuilder().addRemove(share(field).toStringUtf8());
                } else {
                    at.getMapBuilder().setClear(true);
                }
            }
        }
    }

    private static void add(TypeChange change, SetChange.Builder set) {
        switch (change) {
            case TypeChange.Add(Bytes element) -> {
                if (share(element).isValidUtf8()) {
                    set.addAddBytes(share(element));
                } else {
                    set.addRawAdd(share(element));
                }
            }
            case TypeChange.Remove(Bytes element) -> {
                if (share(element).isValidUtf8()) {
                    set.addRemoveBytes(share(element));
                } else {
                    set.addRawRemove(share(element));
                }
            }
            case TypeChange.Clear clear -> set.setClear(true);
            case TypeChange.Put put -> throw misfit(put);
            case TypeChange.PutBeside put -> throw misfit(put);
            case TypeChange.Increase increase -> throw misfit(increase);
            case TypeChange.Renew renew -> throw misfit(renew);
            case TypeChange.Restore restore -> throw misfit(restore);
            case TypeChange.Switch flag -> throw misfit(flag);
        }
    }

    private static void add(TypeChange change, FlagChange.Builder flag) {
        if (change instanceof TypeChange.Switch(boolean on)) {
            flag.setEnable(on).setDisable(!on);
        } else {
            flag.setReset(true);
        }
    }

    private static void add(TypeChange change, RegisterChange.Builder register) {
        if (change instanceof TypeChange.Put(Bytes value)) {
            register.setRawValue(share(value));
        } else if (change instanceof TypeChange.PutBeside(Bytes value)) {
            if (register.hasRawValue()) {
                register.addSiblings(RegisterValue.newBuilder().setRawValue(register.getRawValue()))
                        .clearChange();
            }
            register.addSiblings(0, RegisterValue.newBuilder().setRawValue(share(value)));
        } else {
            register.setClear(true);
        }
    }

    private static IllegalStateException misfit(TypeChange change) {
        return new IllegalStateException("no change of a set: " + change);
    }

    public static ReadRequest readRequest(Operation.Read read) {
        return ReadRequest.newBuilder()
                .setRawKey(share(read.key().bytes()))
                .setConsistency(ConsistencyCodec.encode(read.level()))
                .setMaxAnswerBytes((int) read.portion().bytes())
                .build();
    }

    public static ContentResult answered(ReadResponse response) {
        return new ContentResult.Answered(
                content(response.getContent()),
                response.getAnsweredByList().stream().map(NodeId::new).toList());
    }

    static Content content(io.dotkv.proto.replication.v1.Content message) {
        SortedMap<Bytes, Content> fields = new TreeMap<>();
        message.getMap().getFieldsMap().forEach((name, field) -> fields.put(Bytes.utf8(name), content(field)));
        return new Content(
                message.getRegister().getValuesList().stream()
                        .map(ClientUpdateCodec::value)
                        .toList(),
                message.hasLastWrite() ? Optional.of(value(message.getLastWrite())) : Optional.empty(),
                message.hasCounter() ? OptionalLong.of(message.getCounter().getValue()) : OptionalLong.empty(),
                elements(message.getSet()),
                elements(message.getRemoveWinsSet()),
                message.hasFlag() ? Optional.of(true) : Optional.empty(),
                message.hasDisableWinsFlag() ? Optional.of(false) : Optional.empty(),
                fields,
                ContentCodec.expiries(message));
    }

    private static SortedSet<Bytes> elements(SetValue set) {
        SortedSet<Bytes> elements = new TreeSet<>();
        set.getElementsList().forEach(element -> elements.add(Bytes.utf8(element)));
        set.getRawElementsList().forEach(element -> elements.add(Bytes.wrap(element.toByteArray())));
        return elements;
    }

    private static Bytes value(RegisterValue value) {
        return Bytes.wrap(bytes(value).toByteArray());
    }

    static ByteString bytes(RegisterValue value) {
        return switch (value.getValueFormCase()) {
            case VALUE -> value.getValueBytes();
            case RAW_VALUE, VALUEFORM_NOT_SET -> value.getRawValue();
        };
    }

    static DataType decode(io.dotkv.proto.replication.v1.DataType type) {
        for (DataType known : DataType.values()) {
            if (ContentCodec.encode(known) == type) {
                return known;
            }
        }
        throw new IllegalArgumentException("not a data type that is known here: " + type);
    }
}
