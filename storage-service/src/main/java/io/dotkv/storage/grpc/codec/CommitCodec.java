package io.dotkv.storage.grpc.codec;

import io.dotkv.kernel.encoding.MalformedException;
import io.dotkv.proto.storage.v1.CommitProgram;
import io.dotkv.proto.storage.v1.DecideProgram;
import io.dotkv.proto.storage.v1.ProgramDecision;
import io.dotkv.proto.storage.v1.ProgramName;
import io.dotkv.proto.storage.v1.ProgramVerdict;
import io.dotkv.proto.storage.v1.UnreplicatedPrograms;
import io.dotkv.storage.api.CommittedProgram;
import io.dotkv.storage.api.HomeCall;
import io.dotkv.storage.api.PackedWrites;
import io.dotkv.storage.api.ProgramId;
import io.dotkv.wire.AlgebraCodec;
import java.util.List;

/** Converts the calls that end a program without an epoch to messages and back. */
final class CommitCodec {
    private CommitCodec() {}

    static ProgramName encode(ProgramId program) {
        return ProgramName.newBuilder()
                .setKey(AlgebraCodec.encode(program.key().bytes()))
                .setEvent(AlgebraCodec.encode(program.event()))
                .build();
    }

    static ProgramId decode(ProgramName program) throws MalformedException {
        return new ProgramId(AlgebraCodec.decodeKey(program.getKey()), AlgebraCodec.decode(program.getEvent()));
    }

    static CommitProgram encode(HomeCall.Commit call) {
        return CommitProgram.newBuilder()
                .setProgram(encode(call.program()))
                .setHolder(call.holder())
                .setWrites(call.writes())
                .setHoldsBack(call.holdsBack())
                .build();
    }

    /** The epoch that a coordinator of format 8 may name is ignored, so each commit is final. */
    static HomeCall.Commit decode(CommitProgram call, long placement, long deadlineNanos) throws MalformedException {
        return new HomeCall.Commit(
                placement,
                call.getHolder(),
                decode(call.getProgram()),
                StorageRequestCodec.notNegative("writes", call.getWrites()),
                call.getHoldsBack(),
                deadlineNanos);
    }

    static ProgramVerdict encode(HomeCall.Verdict verdict) {
        return switch (verdict) {
            case HomeCall.Verdict.Committed(long fence) ->
                ProgramVerdict.newBuilder().setCommitted(true).setFence(fence).build();
            case HomeCall.Verdict.Undone _ -> ProgramVerdict.getDefaultInstance();
        };
    }

    static HomeCall.Verdict decode(ProgramVerdict verdict) {
        return verdict.getCommitted()
                ? new HomeCall.Verdict.Committed(verdict.getFence())
                : new HomeCall.Verdict.Undone();
    }

    static DecideProgram encode(HomeCall.Decide call) {
        return DecideProgram.newBuilder()
                .setProgram(encode(call.program()))
                .setDecision(ProgramDecision.PROGRAM_DECISION_KEEP)
                .build();
    }

    static HomeCall.Decide decode(DecideProgram call, long placement, long deadlineNanos) throws MalformedException {
        if (call.getDecision() != ProgramDecision.PROGRAM_DECISION_KEEP) {
            throw new MalformedException("a committed program can only be kept");
        }
        return new HomeCall.Decide(placement, decode(call.getProgram()), deadlineNanos);
    }

    static UnreplicatedPrograms encode(List<CommittedProgram> programs) {
        UnreplicatedPrograms.Builder message = UnreplicatedPrograms.newBuilder();
        for (CommittedProgram program : programs) {
            message.addProgramsBuilder()
                    .setWrites(AlgebraCodec.encode(program.writes().encode()))
                    .setPlacement(program.placement());
        }
        return message.build();
    }

    static List<CommittedProgram> decode(UnreplicatedPrograms answer) throws MalformedException {
        return AlgebraCodec.decodeAll(
                answer.getProgramsList(),
                program -> new CommittedProgram(
                        PackedWrites.decode(AlgebraCodec.decode(program.getWrites())),
                        StorageRequestCodec.placement(program.getPlacement())));
    }
}
