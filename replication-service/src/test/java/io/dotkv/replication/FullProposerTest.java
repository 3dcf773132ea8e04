package io.dotkv.replication;

import static org.assertj.core.api.Assertions.assertThat;

import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.trace.TraceContext;
import io.dotkv.replication.api.Principal;
import io.dotkv.replication.api.RequestContext;
import io.dotkv.replication.api.Result;
import io.dotkv.replication.api.StrictOperation;
import io.dotkv.storage.api.strict.Transaction;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/** Strict writes on three nodes whose storages fill up one after the other. */
class FullProposerTest {
    private static final long SECOND = TimeUnit.SECONDS.toNanos(1);
    private static final RequestContext CLIENT =
            new RequestContext(Principal.ANONYMOUS, () -> "client", "rpc", "rpc", TraceContext.NONE);

    private final CountingNodes nodes = new CountingNodes();
    private int requests;

    @Test
    void aStrictPutIsRefusedOnlyWhenAllReplicasAreFull() {
        nodes.time().runFor(10 * SECOND);
        for (int node = 0; node < 3; node++) {
            for (int key = 0; key < 10; key++) {
                assertThat(put(key)).isInstanceOf(Result.Done.class);
            }
            nodes.fill(node);
        }

        assertThat(put(0)).isInstanceOf(Result.NotApplied.class).asString().contains("the storage is full");
    }

    private Result<?> put(int key) {
        Bytes bytes = Bytes.utf8("key " + key);
        StrictOperation.Transact put = new StrictOperation.Transact(
                Transaction.of(new Transaction.Put(bytes, bytes, 0)),
                List.of(),
                new UUID(1, ++requests).toString(),
                nodes.time().monotonicNanos() + 5 * SECOND);
        CompletableFuture<? extends Result<?>> result =
                nodes.api(requests).execute(CLIENT, put).toCompletableFuture();
        assertThat(nodes.time().runUntil(result::isDone, 10 * SECOND)).isTrue();
        return result.join();
    }
}
