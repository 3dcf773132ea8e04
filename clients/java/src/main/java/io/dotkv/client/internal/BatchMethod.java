package io.dotkv.client.internal;

import io.dotkv.client.call.Endpoint;
import io.dotkv.client.internal.CallFailed.Kind;
import io.dotkv.proto.replication.v1.DeleteManyRequest;
import io.dotkv.proto.replication.v1.DeleteManyResponse;
import io.dotkv.proto.replication.v1.DeleteRequest;
import io.dotkv.proto.replication.v1.DeleteResponse;
import io.dotkv.proto.replication.v1.Failure;
import io.dotkv.proto.replication.v1.GetManyRequest;
import io.dotkv.proto.replication.v1.GetManyResponse;
import io.dotkv.proto.replication.v1.GetRequest;
import io.dotkv.proto.replication.v1.GetResponse;
import io.dotkv.proto.replication.v1.PutManyRequest;
import io.dotkv.proto.replication.v1.PutManyResponse;
import io.dotkv.proto.replication.v1.PutRequest;
import io.dotkv.proto.replication.v1.PutResponse;
import io.dotkv.proto.replication.v1.ReplicationServiceGrpc;
import io.grpc.MethodDescriptor;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.stream.IntStream;

/**
 * An rpc for many keys.
 *
 * @param <Q> the request of one key
 * @param <B> the request of the batch
 * @param <A> the response of the batch
 * @param <R> the response of one key
 */
public record BatchMethod<Q, B, A, R>(
        Kind kind,
        MethodDescriptor<B, A> rpc,
        Function<List<Q>, B> pack,
        BiFunction<Endpoint, A, List<KeyResult<R>>> unpack) {
    public static final BatchMethod<GetRequest, GetManyRequest, GetManyResponse, GetResponse> GET = new BatchMethod<>(
            Kind.READ,
            ReplicationServiceGrpc.getGetManyMethod(),
            all -> GetManyRequest.newBuilder()
                    .addAllGets(all)
                    .setMaxAnswerBytes(Channels.MAX_ANSWER_BYTES)
                    .build(),
            (from, answer) -> answer.getResultsList().stream()
                    .map(one -> result(from, Kind.READ, one.hasGet(), one.getGet(), one.getFailure()))
                    .toList());

    public static final BatchMethod<PutRequest, PutManyRequest, PutManyResponse, PutResponse> PUT = new BatchMethod<>(
            Kind.WRITE,
            ReplicationServiceGrpc.getPutManyMethod(),
            all -> PutManyRequest.newBuilder().addAllPuts(all).build(),
            (from, answer) -> answer.getResultsList().stream()
                    .map(one -> result(from, Kind.WRITE, one.hasPut(), one.getPut(), one.getFailure()))
                    .toList());

    public static final BatchMethod<DeleteRequest, DeleteManyRequest, DeleteManyResponse, DeleteResponse> DELETE =
            new BatchMethod<>(
                    Kind.WRITE,
                    ReplicationServiceGrpc.getDeleteManyMethod(),
                    all -> DeleteManyRequest.newBuilder().addAllDeletes(all).build(),
                    (from, answer) -> answer.getResultsList().stream()
                            .map(one -> result(from, Kind.WRITE, one.hasDelete(), one.getDelete(), one.getFailure()))
                            .toList());

    /**
     * Sends the requests and returns their results in order. Failed ones are sent again: to the same endpoint while
     * that makes progress, then to the next one.
     *
     * @param untilKnown whether to retry until the timeout, also after an unknown outcome
     */
    public List<KeyResult<R>> call(Client client, List<Q> requests, boolean untilKnown) {
        RetryPolicy policy = untilKnown ? RetryPolicy.BATCH_UNTIL_KNOWN : RetryPolicy.BATCH;
        long deadline = client.deadline();
        Map<Integer, KeyResult<R>> results = new TreeMap<>();
        List<Integer> pending =
                new ArrayList<>(IntStream.range(0, requests.size()).boxed().toList());
        try {
            client.retry(policy, (endpoint, _) -> {
                while (!pending.isEmpty()) {
                    List<Q> sent = pending.stream().map(requests::get).toList();
                    note(attempt(client, endpoint, sent, deadline), policy, pending, results);
                }
                return results;
            });
        } catch (CallFailed ofOneKey) {
            // Each key has its own failure among the results.
        }
        return List.copyOf(results.values());
    }

    private List<KeyResult<R>> attempt(Client client, Endpoint endpoint, List<Q> requests, long deadline) {
        try {
            return unpack.apply(
                    endpoint,
                    client.attempt(
                            kind, endpoint, rpc, pack.apply(requests), deadline, client.share(endpoint, deadline)));
        } catch (CallFailed failure) {
            return Collections.nCopies(requests.size(), new KeyResult.Failed<>(failure));
        }
    }

    /** Takes the answers to the pending requests. Those that may be retried stay pending; if all do, it fails. */
    private void note(
            List<KeyResult<R>> answers, RetryPolicy policy, List<Integer> pending, Map<Integer, KeyResult<R>> results)
            throws CallFailed {
        List<Integer> sent = List.copyOf(pending);
        pending.clear();
        for (int index = 0; index < sent.size(); index++) {
            results.merge(sent.get(index), answers.get(index), this::combine);
            if (answers.get(index) instanceof KeyResult.Failed<R>(CallFailed failure) && policy.passesOver(failure)) {
                pending.add(sent.get(index));
            }
        }
        if (pending.size() == sent.size() && answers.getFirst() instanceof KeyResult.Failed<R>(CallFailed first)) {
            throw first;
        }
    }

    /** Only a success makes an unknown outcome known. */
    private KeyResult<R> combine(KeyResult<R> earlier, KeyResult<R> later) {
        if (earlier instanceof KeyResult.Failed<R>(CallFailed first)
                && later instanceof KeyResult.Failed<R>(CallFailed second)) {
            boolean saysLess = !second.sent() || second.isNotOffered();
            return first.verdict() == RetryDecision.UNKNOWN_OUTCOME || saysLess ? earlier : later;
        }
        return later;
    }

    private static <T> KeyResult<T> result(Endpoint from, Kind kind, boolean isDone, T response, Failure failure) {
        if (isDone) {
            return new KeyResult.Done<>(response);
        }
        return new KeyResult.Failed<>(CallFailed.ofOperation(from, kind, failure));
    }
}
