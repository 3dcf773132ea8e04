package io.dotkv.replication.grpc;

import com.google.common.collect.Lists;
import io.dotkv.kernel.Bytes;
import io.dotkv.proto.replication.v1.CombineSetsRequest;
import io.dotkv.proto.replication.v1.CombineSetsResponse;
import io.dotkv.proto.replication.v1.DeleteManyRequest;
import io.dotkv.proto.replication.v1.DeleteManyResponse;
import io.dotkv.proto.replication.v1.GetManyRequest;
import io.dotkv.proto.replication.v1.GetManyResponse;
import io.dotkv.proto.replication.v1.GetResponse;
import io.dotkv.proto.replication.v1.PutManyRequest;
import io.dotkv.proto.replication.v1.PutManyResponse;
import io.dotkv.proto.replication.v1.ReadRequest;
import io.dotkv.proto.replication.v1.SetOperand;
import io.dotkv.replication.api.BatchOperation;
import io.dotkv.replication.api.Failure;
import io.dotkv.replication.api.Operation;
import io.dotkv.replication.api.PlainValues;
import io.dotkv.replication.api.Portion;
import io.dotkv.replication.api.Result;
import io.dotkv.replication.grpc.codec.FailureException;
import io.dotkv.replication.grpc.codec.ReplicationRequestCodec;
import io.dotkv.replication.grpc.codec.RequestCheck;
import io.dotkv.replication.grpc.codec.StatusTable;
import io.dotkv.wire.ContentCodec;
import java.util.List;
import java.util.SortedSet;
import java.util.function.Consumer;
import java.util.function.Function;

/** Decodes the requests for many keys and encodes their answers, each part as the service does a single call. */
record BatchRpcs(ReplicationGrpcService single, Rpcs rpcs) {

    private static final int MAX_KEYS = 1_000;
    private static final int MAX_SETS = 100;

    /** Leaves room for a failure of each key. */
    private static final int MIN_ANSWER_BYTES = 1 << 20;

    Decoded<?, GetManyResponse> getMany(GetManyRequest request, long deadlineNanos) {
        RequestCheck check = new RequestCheck("The batch");
        List<Decoded<PlainValues, GetResponse>> gets = parts(
                "gets",
                request.getGetsList(),
                check,
                get -> single.get(ReplicationRequestCodec.allowingParts(get), deadlineNanos));
        int given = request.getMaxAnswerBytes();
        if (given != 0 && (given < MIN_ANSWER_BYTES || given > Portion.MOST_BYTES)) {
            check.wrong("max_answer_bytes", "may be " + MIN_ANSWER_BYTES + " to " + Portion.MOST_BYTES + ", or 0");
        }
        var batch = new BatchOperation.GetMany(operations(gets), given == 0 ? Portion.USUAL_BYTES : given);
        return Decoded.read(check.passed(batch), results -> {
            GetManyResponse.Builder all = GetManyResponse.newBuilder();
            encode(
                    gets,
                    results,
                    get -> all.addResultsBuilder().setGet(get),
                    failure -> all.addResultsBuilder().setFailure(failure));
            return all.build();
        });
    }

    Decoded<?, PutManyResponse> putMany(PutManyRequest request, long deadlineNanos) {
        RequestCheck check = new RequestCheck("The batch");
        var puts = parts("puts", request.getPutsList(), check, put -> single.put(put, deadlineNanos));
        return Decoded.write(check.passed(new BatchOperation.WriteMany(operations(puts))), results -> {
            PutManyResponse.Builder all = PutManyResponse.newBuilder();
            encode(
                    puts,
                    results,
                    put -> all.addResultsBuilder().setPut(put),
                    failure -> all.addResultsBuilder().setFailure(failure));
            return all.build();
        });
    }

    Decoded<?, DeleteManyResponse> deleteMany(DeleteManyRequest request, long deadlineNanos) {
        RequestCheck check = new RequestCheck("The batch");
        var deletes = parts("deletes", request.getDeletesList(), check, one -> single.delete(one, deadlineNanos));
        return Decoded.write(check.passed(new BatchOperation.WriteMany(operations(deletes))), results -> {
            DeleteManyResponse.Builder all = DeleteManyResponse.newBuilder();
            encode(
                    deletes,
                    results,
                    delete -> all.addResultsBuilder().setDelete(delete),
                    failure -> all.addResultsBuilder().setFailure(failure));
            return all.build();
        });
    }

    /** No more than a batch may have, so that a long list takes no memory. */
    private static <Q, D> List<D> parts(String field, List<Q> requests, RequestCheck check, Function<Q, D> decode) {
        if (requests.size() > MAX_KEYS) {
            check.wrong(field, "has " + requests.size() + " entries and may have up to " + MAX_KEYS);
        }
        return requests.stream().limit(MAX_KEYS).map(decode).toList();
    }

    private static <R, T> List<Operation<R>> operations(List<Decoded<R, T>> parts) {
        return Lists.transform(parts, Decoded::operation);
    }

    private <R, T> void encode(
            List<Decoded<R, T>> parts,
            List<Result<R>> results,
            Consumer<T> done,
            Consumer<io.dotkv.proto.replication.v1.Failure> failed) {
        for (int index = 0; index < parts.size(); index++) {
            Decoded<R, T> part = parts.get(index);
            switch (rpcs.encode(part, results.get(index))) {
                case Result.Done<T>(T response) -> done.accept(response);
                case Result.Failed<T> failure -> failed.accept(StatusTable.asPart(part.status(failure)));
            }
        }
    }

    Decoded<?, CombineSetsResponse> combineSets(CombineSetsRequest request, long deadlineNanos) {
        RequestCheck check = new RequestCheck("The set operation");
        BatchOperation.Combination combination = switch (request.getOperation()) {
            case UNION -> BatchOperation.Combination.UNION;
            case INTERSECTION -> BatchOperation.Combination.INTERSECTION;
            case DIFFERENCE -> BatchOperation.Combination.DIFFERENCE;
            case SET_OPERATION_UNSPECIFIED, UNRECOGNIZED -> {
                check.wrong("operation", "is none of UNION, INTERSECTION and DIFFERENCE");
                yield BatchOperation.Combination.UNION;
            }
        };
        if (request.getSetsCount() < 1 || request.getSetsCount() > MAX_SETS) {
            check.wrong("sets", "has 1 to " + MAX_SETS + " entries, not " + request.getSetsCount());
        }
        int maxBytes = check.answerBytes(request.getMaxAnswerBytes());
        List<BatchOperation.Operand> sets = request.getSetsList().stream()
                .limit(MAX_SETS)
                .map(set -> operand(set, request.getConsistencyValue(), deadlineNanos))
                .toList();
        return Decoded.read(
                check.passed(new BatchOperation.CombineSets(combination, sets)), set -> combined(set, maxBytes));
    }

    private BatchOperation.Operand operand(SetOperand set, int consistency, long deadlineNanos) {
        ReadRequest.Builder read = ReadRequest.newBuilder().setConsistencyValue(consistency);
        ReadRequest ofKey = (set.hasRawKey() ? read.setRawKey(set.getRawKey()) : read.setKey(set.getKey())).build();
        return new BatchOperation.Operand(single.read(ofKey, deadlineNanos).operation(), set.getRemoveWins());
    }

    private static CombineSetsResponse combined(SortedSet<Bytes> set, int maxBytes) throws FailureException {
        CombineSetsResponse response =
                CombineSetsResponse.newBuilder().setSet(ContentCodec.set(set)).build();
        if (response.getSerializedSize() > maxBytes) {
            throw new FailureException(new Failure(
                    Failure.Reason.ANSWER_TOO_LARGE,
                    "The set operation was not answered: the answer has " + response.getSerializedSize()
                            + " bytes, and the client takes " + maxBytes
                            + ". Allow the client larger messages, and say so in max_answer_bytes."));
        }
        return response;
    }
}
