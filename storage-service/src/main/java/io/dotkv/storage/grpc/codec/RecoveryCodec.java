package io.dotkv.storage.grpc.codec;

import com.google.common.collect.Lists;
import io.dotkv.kernel.PartitionId;
import io.dotkv.kernel.encoding.MalformedException;
import io.dotkv.proto.storage.v1.AcceptTerm;
import io.dotkv.proto.storage.v1.AcceptedTerm;
import io.dotkv.proto.storage.v1.BatchTerm;
import io.dotkv.proto.storage.v1.OpenTerm;
import io.dotkv.proto.storage.v1.PrepareTerm;
import io.dotkv.proto.storage.v1.PreparedTerm;
import io.dotkv.storage.api.BatchCall;
import io.dotkv.storage.api.Term;
import io.dotkv.wire.AlgebraCodec;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;

/** Converts the three steps of a recovery of batches, and their answers, to messages and back. */
final class RecoveryCodec {

    private RecoveryCodec() {}

    static PrepareTerm encode(BatchCall.Prepare call) {
        return PrepareTerm.newBuilder()
                .setTerm(BatchCodec.encode(call.term()))
                .addAllPartitions(StorageRequestCodec.numbers(call.partitions()))
                .putAllEpochs(BatchCodec.byNumber(call.epochs(), EpochCodec::encode))
                .build();
    }

    static BatchCall.Prepare decode(PrepareTerm call, long placement, long deadlineNanos) throws MalformedException {
        return new BatchCall.Prepare(
                placement,
                begun(call.getTerm()),
                recovered(call.getPartitionsList()),
                BatchCodec.byPartition(call.getEpochsMap(), EpochCodec::decode),
                deadlineNanos);
    }

    static PreparedTerm encode(BatchCall.Prepared answer) {
        return PreparedTerm.newBuilder()
                .setFence(answer.fence())
                .setHighest(BatchCodec.encode(answer.highest()))
                .putAllAccepted(BatchCodec.byNumber(answer.accepted(), BatchCodec::encode))
                .addAllVoting(StorageRequestCodec.numbers(answer.voting()))
                .addAllHeld(Lists.transform(answer.held(), BatchCodec::encode))
                .build();
    }

    static BatchCall.Prepared decode(PreparedTerm answer) throws MalformedException {
        return new BatchCall.Prepared(
                answer.getFence(),
                BatchCodec.decode(answer.getHighest()),
                BatchCodec.byPartition(answer.getAcceptedMap(), BatchCodec::decode),
                new TreeSet<>(StorageRequestCodec.partitions(answer.getVotingList())),
                AlgebraCodec.decodeAll(answer.getHeldList(), BatchCodec::decode));
    }

    static AcceptTerm encode(BatchCall.Accept call) {
        return AcceptTerm.newBuilder()
                .setTerm(BatchCodec.encode(call.term()))
                .addAllPartitions(StorageRequestCodec.numbers(call.partitions()))
                .addAllKept(Lists.transform(call.kept(), BatchCodec::encode))
                .addAllProbes(Lists.transform(call.probes(), BatchCodec::encode))
                .setWantsReceipts(call.wantsReceipts())
                .build();
    }

    static BatchCall.Accept decode(AcceptTerm call, long placement, long deadlineNanos) throws MalformedException {
        return new BatchCall.Accept(
                placement,
                begun(call.getTerm()),
                recovered(call.getPartitionsList()),
                AlgebraCodec.decodeAll(call.getKeptList(), BatchCodec::decode),
                AlgebraCodec.decodeAll(call.getProbesList(), BatchCodec::decode),
                call.getWantsReceipts(),
                deadlineNanos);
    }

    static AcceptedTerm encode(BatchCall.Accepted answer) {
        return AcceptedTerm.newBuilder()
                .setFence(answer.fence())
                .addAllKnown(Lists.transform(answer.known(), BatchCodec::encode))
                .addAllReceipts(Lists.transform(answer.receipts(), BatchCodec::encode))
                .setSince(answer.since())
                .build();
    }

    static BatchCall.Accepted decode(AcceptedTerm answer) throws MalformedException {
        return new BatchCall.Accepted(
                answer.getFence(),
                AlgebraCodec.decodeAll(answer.getKnownList(), BatchCodec::decode),
                AlgebraCodec.decodeAll(answer.getReceiptsList(), BatchCodec::decode),
                BatchCodec.counter("since", answer.getSince()));
    }

    static OpenTerm encode(BatchCall.Open call) {
        return OpenTerm.newBuilder()
                .setTerm(BatchCodec.encode(call.term()))
                .putAllEpochs(BatchCodec.byNumber(call.epochs(), EpochCodec::encode))
                .addAllReceipts(Lists.transform(call.receipts(), BatchCodec::encode))
                .setSince(call.since())
                .build();
    }

    static BatchCall.Open decode(OpenTerm call, long deadlineNanos) throws MalformedException {
        return new BatchCall.Open(
                begun(call.getTerm()),
                BatchCodec.byPartition(call.getEpochsMap(), EpochCodec::decode),
                AlgebraCodec.decodeAll(call.getReceiptsList(), BatchCodec::decode),
                BatchCodec.counter("since", call.getSince()),
                deadlineNanos);
    }

    private static Term begun(BatchTerm term) throws MalformedException {
        if (term.getCounter() == 0) {
            throw new MalformedException("the term of a recovery is missing");
        }
        return BatchCodec.decode(term);
    }

    private static SortedSet<PartitionId> recovered(List<Integer> numbers) throws MalformedException {
        if (numbers.isEmpty()) {
            throw new MalformedException("a recovery has at least one partition");
        }
        return new TreeSet<>(StorageRequestCodec.partitions(numbers));
    }
}
