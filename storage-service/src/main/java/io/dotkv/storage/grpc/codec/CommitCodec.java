package io.dotkv.storage.grpc.codec;

import io.dotkv.kernel.Key;
import io.dotkv.kernel.Row;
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
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.SequencedMap;

/** Converts the calls that commit a program, or decide on one, to messages and back. */
final class CommitCodec {
    private static final EnumCodec<HomeCall.Decision, ProgramDecision> DECISIONS =
            new EnumCodec<>(HomeCall.Decision.class, ProgramDecision.class);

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
        CommitProgram.Builder message = CommitProgram.newBuilder()
                .setProgram(encode(call.program()))
                .setHolder(call.holder())
                .setWrites(call.writes())
                .setHoldsBack(call.holdsBack());
        EpochCodec.encode(call.epoch(), message::setEpoch);
        return message.build();
    }

    static HomeCall.Commit decode(CommitProgram call, long placement, long deadlineNanos) throws MalformedException {
        return new HomeCall.Commit(
                placement,
                call.getHolder(),
                decode(call.getProgram()),
                StorageRequestCodec.notNegative("writes", call.getWrites()),
                call.getHoldsBack(),
                EpochCodec.decode(call.getEpoch()),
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
        DecideProgram.Builder message = DecideProgram.newBuilder()
                .setProgram(encode(call.program()))
                .setDecision(DECISIONS.encode(call.decision()));
        call.theirs()
                .forEach((key, row) -> message.addTheirsBuilder()
                        .setKey(AlgebraCodec.encode(key.bytes()))
                        .setRow(AlgebraCodec.encode(row)));
        return message.build();
    }

    static HomeCall.Decide decode(DecideProgram call, long placement, long deadlineNanos) throws MalformedException {
        SequencedMap<Key, Row> theirs = new LinkedHashMap<>();
        for (var each : call.getTheirsList()) {
            theirs.put(AlgebraCodec.decodeKey(each.getKey()), AlgebraCodec.decode(each.getRow()));
        }
        return new HomeCall.Decide(
                placement, decode(call.getProgram()), DECISIONS.decode(call.getDecision()), theirs, deadlineNanos);
    }

    static UnreplicatedPrograms encode(List<CommittedProgram> programs) {
        UnreplicatedPrograms.Builder message = UnreplicatedPrograms.newBuilder();
        for (CommittedProgram program : programs) {
            var added = message.addProgramsBuilder()
                    .setWrites(AlgebraCodec.encode(program.writes().encode()))
                    .setPlacement(program.placement());
            EpochCodec.encode(program.epoch(), added::setEpoch);
        }
        return message.build();
    }

    static List<CommittedProgram> decode(UnreplicatedPrograms answer) throws MalformedException {
        return AlgebraCodec.decodeAll(
                answer.getProgramsList(),
                program -> new CommittedProgram(
                        PackedWrites.decode(AlgebraCodec.decode(program.getWrites())),
                        EpochCodec.decode(program.getEpoch()),
                        StorageRequestCodec.placement(program.getPlacement()),
                        Collections.emptySortedMap()));
    }
}
