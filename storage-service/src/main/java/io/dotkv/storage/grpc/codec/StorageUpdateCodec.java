package io.dotkv.storage.grpc.codec;

import com.google.common.base.Enums;
import com.google.protobuf.ByteString;
import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.DotSet;
import io.dotkv.kernel.Row;
import io.dotkv.kernel.encoding.MalformedException;
import io.dotkv.kernel.types.DataType;
import io.dotkv.kernel.types.Place;
import io.dotkv.kernel.types.Step;
import io.dotkv.kernel.types.TypeChange;
import io.dotkv.kernel.types.Update;
import io.dotkv.wire.AlgebraCodec;
import java.util.ArrayList;
import java.util.List;

/** Converts updates of data types to messages and back. Invalid messages are refused with an explanation. */
final class StorageUpdateCodec {
    private StorageUpdateCodec() {}

    static io.dotkv.proto.storage.v1.Update encode(Update update) {
        var message = io.dotkv.proto.storage.v1.Update.newBuilder().setExpiresMillis(update.expiresMillis());
        for (Step step : update.steps()) {
            message.addSteps(encode(step));
        }
        return message.build();
    }

    private static io.dotkv.proto.storage.v1.Step encode(Step step) {
        var message = io.dotkv.proto.storage.v1.Step.newBuilder()
                .setType(io.dotkv.proto.storage.v1.DataType.valueOf(
                        step.place().type().name()));
        for (Bytes field : step.place().fields()) {
            message.addFields(AlgebraCodec.encode(field));
        }
        switch (step.change()) {
            case TypeChange.Put put -> message.setPut(AlgebraCodec.encode(put.value()));
            case TypeChange.PutBeside put -> message.setPutBeside(AlgebraCodec.encode(put.value()));
            case TypeChange.Increase increase -> message.setIncrease(increase.amount());
            case TypeChange.Add add -> message.setAdd(AlgebraCodec.encode(add.element()));
            case TypeChange.Remove remove -> message.setRemove(AlgebraCodec.encode(remove.element()));
            case TypeChange.Switch flag -> message.setSwitchOn(flag.on());
            case TypeChange.Clear clear -> message.setClear(true);
            case TypeChange.Renew renew -> message.setRenew(true).setInPlace(renew.inPlace());
            case TypeChange.Restore restore ->
                message.setRestore(AlgebraCodec.encode(new Row(restore.leaves(), restore.seen())));
        }
        return message.build();
    }

    static Update decode(io.dotkv.proto.storage.v1.Update update) throws MalformedException {
        if (update.getStepsCount() > Update.MAX_STEPS) {
            throw new MalformedException(
                    "an update has at most " + Update.MAX_STEPS + " steps, not " + update.getStepsCount());
        }
        try {
            return new Update(
                    AlgebraCodec.decodeAll(update.getStepsList(), StorageUpdateCodec::decode),
                    AlgebraCodec.millis(update.getExpiresMillis()));
        } catch (IllegalArgumentException e) {
            throw AlgebraCodec.malformed(e);
        }
    }

    private static Step decode(io.dotkv.proto.storage.v1.Step step) throws MalformedException {
        List<Bytes> fields = new ArrayList<>();
        for (ByteString field : step.getFieldsList()) {
            if (fields.size() == Place.MAX_DEPTH) {
                throw new MalformedException("maps are nested at most " + Place.MAX_DEPTH + " deep");
            }
            fields.add(AlgebraCodec.decode(field));
        }
        return new Step(new Place(fields, decode(step.getType())), change(step));
    }

    private static TypeChange change(io.dotkv.proto.storage.v1.Step step) throws MalformedException {
        return switch (step.getChangeCase()) {
            case PUT -> new TypeChange.Put(AlgebraCodec.decode(step.getPut()));
            case PUT_BESIDE -> new TypeChange.PutBeside(AlgebraCodec.decode(step.getPutBeside()));
            case INCREASE -> new TypeChange.Increase(step.getIncrease());
            case ADD -> new TypeChange.Add(AlgebraCodec.decode(step.getAdd()));
            case REMOVE -> new TypeChange.Remove(AlgebraCodec.decode(step.getRemove()));
            case SWITCH_ON -> new TypeChange.Switch(step.getSwitchOn());
            case RENEW -> new TypeChange.Renew(step.getInPlace());
            case RESTORE ->
                new TypeChange.Restore(
                        new Row(AlgebraCodec.decodeLeaves(step.getRestore().getLeavesList()), DotSet.EMPTY).leaves(),
                        AlgebraCodec.decode(step.getRestore().getContext()));
            case CLEAR -> {
                if (!step.getClear()) {
                    throw new MalformedException("a step clears, or does something else");
                }
                yield new TypeChange.Clear();
            }
            case CHANGE_NOT_SET -> throw new MalformedException("a step of an update does nothing");
        };
    }

    /** Types have the same names on both sides. */
    private static DataType decode(io.dotkv.proto.storage.v1.DataType type) throws MalformedException {
        return Enums.getIfPresent(DataType.class, type.name())
                .toJavaUtil()
                .orElseThrow(() -> new MalformedException("a step of an unknown data type"));
    }
}
