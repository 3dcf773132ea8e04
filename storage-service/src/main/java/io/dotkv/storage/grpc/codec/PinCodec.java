package io.dotkv.storage.grpc.codec;

import com.google.common.collect.Lists;
import io.dotkv.kernel.encoding.MalformedException;
import io.dotkv.proto.storage.v1.PinHome;
import io.dotkv.proto.storage.v1.PinStep;
import io.dotkv.proto.storage.v1.PinnedHome;
import io.dotkv.storage.api.HomeCall;
import io.dotkv.wire.AlgebraCodec;
import java.util.List;

/** Converts a {@link HomeCall.Pin} and its answer to messages and back. */
final class PinCodec {
    private static final EnumCodec<HomeCall.Pin.Step, PinStep> STEPS =
            new EnumCodec<>(HomeCall.Pin.Step.class, PinStep.class);

    private PinCodec() {}

    static PinHome encode(HomeCall.Pin call) {
        return PinHome.newBuilder()
                .setId(call.id())
                .setStep(STEPS.encode(call.step()))
                .putAllEpochs(BatchCodec.byNumber(call.epochs(), EpochCodec::encode))
                .addAllPassing(call.passing())
                .build();
    }

    static HomeCall.Pin decode(PinHome call, long placement, long deadlineNanos) throws MalformedException {
        if (call.getId() == 0 || call.getPassingCount() > HomeCall.Pin.MAX_PASSING) {
            throw new MalformedException("a pin has no id, or too many passing programs");
        }
        return new HomeCall.Pin(
                placement,
                call.getId(),
                STEPS.decode(call.getStep()),
                BatchCodec.byPartition(call.getEpochsMap(), EpochCodec::decode),
                List.copyOf(call.getPassingList()),
                deadlineNanos);
    }

    static PinnedHome encode(HomeCall.PinAnswer answer) {
        return PinnedHome.newBuilder()
                .setSerial(answer.serial())
                .addAllHolders(answer.holders())
                .addAllClocks(Lists.transform(answer.clocks(), PullCodec::encode))
                .build();
    }

    static HomeCall.PinAnswer decode(PinnedHome answer) throws MalformedException {
        return new HomeCall.PinAnswer(
                answer.getSerial(),
                List.copyOf(answer.getHoldersList()),
                AlgebraCodec.decodeAll(answer.getClocksList(), PullCodec::decode));
    }
}
