package io.dotkv.bench;

import io.dotkv.client.DotKv;
import io.dotkv.client.data.Bytes;
import io.dotkv.client.data.Codec;
import io.dotkv.client.keys.AsyncKeys;
import io.dotkv.client.keys.GetResult;
import io.dotkv.client.strict.AsyncStrict;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.concurrent.CompletionStage;

/** The calls of a benchmark to one node. */
final class Target {
    private final AsyncKeys<String, Bytes> keys;
    private final AsyncStrict<Bytes> strict;
    private final boolean isStrict;

    Target(DotKv node, BenchSettings settings) {
        keys = node.keys(Codec.binary()).withConsistency(settings.consistency()).async();
        strict = node.strict(Codec.binary()).async();
        isStrict = settings.workload() == Workload.STRICT;
    }

    /** The result is false for a get that has found no value. */
    CompletionStage<Boolean> send(BenchOperation operation) {
        String key = operation.key();
        return switch (operation.kind()) {
            case GET -> keys.get(key).thenApply(GetResult::isFound);
            case PUT ->
                (isStrict ? strict.put(key, operation.value()) : keys.put(key, operation.value())).thenApply(_ -> true);
            case DELETE -> (isStrict ? strict.delete(key) : keys.delete(key)).thenApply(_ -> true);
        };
    }

    /** Sends gets, or puts, as one batch. The result is whether each has succeeded. */
    CompletionStage<Boolean> sendBatch(List<BenchOperation> group) {
        if (group.getFirst().isRead()) {
            return keys.getMany(group.stream().map(BenchOperation::key).toList())
                    .thenApply(results -> results.stream()
                            .allMatch(each ->
                                    each.failure().isEmpty() && each.get().isFound()));
        }
        // A key that was chosen twice is sent twice, as it is by single calls.
        IdentityHashMap<String, Bytes> values = new IdentityHashMap<>();
        group.forEach(put -> values.put(put.key(), put.value()));
        return keys.putMany(values)
                .thenApply(results ->
                        results.stream().allMatch(each -> each.failure().isEmpty()));
    }
}
