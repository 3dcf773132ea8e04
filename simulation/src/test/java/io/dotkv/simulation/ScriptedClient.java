package io.dotkv.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.Dot;
import io.dotkv.kernel.Key;
import io.dotkv.kernel.Leaf;
import io.dotkv.kernel.types.Content;
import io.dotkv.kernel.types.Step;
import io.dotkv.kernel.types.Update;
import io.dotkv.replication.api.AppliedWrite;
import io.dotkv.replication.api.Consistency;
import io.dotkv.replication.api.ContextToken;
import io.dotkv.replication.api.KeyContent;
import io.dotkv.replication.api.Operation;
import io.dotkv.replication.api.PlainValues;
import io.dotkv.replication.api.Replication;
import io.dotkv.replication.api.Result;
import io.dotkv.simulation.history.ClientRead;
import io.dotkv.storage.api.Mutation;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * Requests through one node, which the invariants are told of. Those that return a future go on while the test does
 * something else.
 *
 * @param context what a write replaces, and what a read must have seen
 * @param sloppy whether other members may keep writes for replicas that cannot be reached
 * @param retry whether writes are marked as retries
 */
public record ScriptedClient(
        SimulatedCluster cluster,
        ScriptedNode node,
        Consistency level,
        Optional<ContextToken> context,
        Optional<String> requestId,
        boolean monotonic,
        boolean sloppy,
        boolean retry) {
    private static final long TIMEOUT_NANOS = 3 * SimulatedCluster.SECOND;

    static ScriptedClient of(SimulatedCluster cluster, ScriptedNode node, Consistency level) {
        return new ScriptedClient(cluster, node, level, Optional.empty(), Optional.empty(), false, false, false);
    }

    /** With the context of an earlier answer. */
    public ScriptedClient after(ContextToken earlier) {
        return new ScriptedClient(cluster, node, level, Optional.of(earlier), requestId, monotonic, sloppy, retry);
    }

    /** Under a request id, to try a write again. */
    public ScriptedClient as(String id) {
        return new ScriptedClient(cluster, node, level, context, Optional.of(id), monotonic, sloppy, retry);
    }

    /** Under a request id, and marked as a retry. */
    public ScriptedClient retrying(String id) {
        return new ScriptedClient(cluster, node, level, context, Optional.of(id), monotonic, sloppy, true);
    }

    public ScriptedClient monotonically() {
        return new ScriptedClient(cluster, node, level, context, requestId, true, sloppy, retry);
    }

    /** Other members may keep writes for replicas that cannot be reached. */
    public ScriptedClient sloppily() {
        return new ScriptedClient(cluster, node, level, context, requestId, monotonic, true, retry);
    }

    public AppliedWrite put(String key, String value) {
        return applied(beginPut(key, value));
    }

    public AppliedWrite delete(String key) {
        return applied(write(key, new Mutation.Replace<>(Optional.empty(), context)));
    }

    public AppliedWrite update(String key, Step... steps) {
        return applied(beginUpdate(key, steps));
    }

    public CompletableFuture<Result<AppliedWrite>> beginPut(String key, String value) {
        return write(key, new Mutation.Replace<>(Optional.of(Bytes.utf8(value)), context));
    }

    public CompletableFuture<Result<AppliedWrite>> beginUpdate(String key, Step... steps) {
        return write(key, new Mutation.Typed<>(new Update(List.of(steps))));
    }

    /** Waits for a write that must be acknowledged. */
    public AppliedWrite applied(CompletableFuture<Result<AppliedWrite>> write) {
        Result<AppliedWrite> result = cluster.await(write);
        assertThat(result).isInstanceOf(Result.Done.class);
        return result.orElseThrow();
    }

    /** The plain values of a key. */
    public List<String> get(String key) {
        return ScriptedNode.texts(read(key));
    }

    public PlainValues read(String key) {
        Result<PlainValues> result = cluster.await(beginRead(key));
        assertThat(result).isInstanceOf(Result.Done.class);
        return result.orElseThrow();
    }

    public Content content(String key) {
        Result<KeyContent> result =
                cluster.await(offered().content(new Operation.Read(Key.of(key), level, deadlineNanos())));
        return result.orElseThrow().content();
    }

    private Replication offered() {
        return node.machine().endpoint().services().replication();
    }

    /** By the clock of the node. */
    public long deadlineNanos() {
        return node.machine().clock().monotonicNanos() + TIMEOUT_NANOS;
    }

    public CompletableFuture<Result<AppliedWrite>> write(String key, Mutation<ContextToken> body) {
        String id = requestId.orElseGet(cluster::nextRequestId);
        ScriptedWrite write =
                cluster.writes().computeIfAbsent(id, first -> new ScriptedWrite(id, Key.of(key), body, level));
        write.begin();
        CompletableFuture<Result<AppliedWrite>> result = offered()
                .write(new Operation.Write(Key.of(key), body, level, id, deadlineNanos(), sloppy, retry))
                .toCompletableFuture();
        var _ = result.thenAccept(ending -> {
            write.ended(ending, node.region(), cluster.world());
            if (ending instanceof Result.Done<AppliedWrite>(AppliedWrite applied)) {
                cluster.sessions().put(applied.context(), applied.dot().stream().toList());
            }
        });
        return result;
    }

    public CompletableFuture<Result<PlainValues>> beginRead(String key) {
        long beganNanos = cluster.nowNanos();
        CompletableFuture<Result<PlainValues>> result = offered()
                .read(new Operation.Read(Key.of(key), level, context, monotonic, deadlineNanos()))
                .toCompletableFuture();
        var _ = result.thenAccept(ending -> {
            if (ending instanceof Result.Done<PlainValues>(PlainValues answered)) {
                saw(Key.of(key), beganNanos, answered);
            }
        });
        return result;
    }

    private void saw(Key key, long beganNanos, PlainValues answer) {
        List<Dot> session = context.map(earlier -> cluster.sessions().getOrDefault(earlier, List.of()))
                .orElse(List.of());
        cluster.sessions()
                .put(answer.context(), answer.values().stream().map(Leaf::dot).toList());
        cluster.world()
                .read(new ClientRead(
                        "test",
                        key,
                        ScriptedWrite.required(cluster.world(), level),
                        cluster.world().promises().readIn(level, node.region()),
                        beganNanos,
                        cluster.nowNanos(),
                        session,
                        monotonic,
                        false,
                        answer.values()));
    }
}
