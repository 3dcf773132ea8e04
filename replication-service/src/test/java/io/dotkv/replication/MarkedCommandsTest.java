package io.dotkv.replication;

import static org.assertj.core.api.Assertions.assertThat;

import io.dotkv.commands.Command;
import io.dotkv.commands.CommandId;
import io.dotkv.commands.Executed;
import io.dotkv.commands.Reply;
import io.dotkv.commands.verbs.Verbs;
import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.Key;
import io.dotkv.kernel.trace.TraceContext;
import io.dotkv.replication.api.Consistency;
import io.dotkv.replication.api.Principal;
import io.dotkv.replication.api.RequestContext;
import io.dotkv.replication.api.Result;
import io.dotkv.replication.api.RunCommands;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/** Commands that a client repeats on three nodes. */
class MarkedCommandsTest {
    private static final long SECOND = TimeUnit.SECONDS.toNanos(1);
    private static final RequestContext CLIENT =
            new RequestContext(Principal.ANONYMOUS, () -> "client", "rpc", "rpc", TraceContext.NONE);

    private final CountingNodes nodes = new CountingNodes();

    @Test
    void aMarkedRetryGetsTheFirstReplyThroughEachNode() {
        nodes.time().runFor(10 * SECOND);
        for (int key = 0; key < 10; key++) {
            assertThat(push(key, 0, false)).isEqualTo(Reply.of(1));
            nodes.time().runFor(SECOND / 10);
            for (int node = 0; node < 3; node++) {
                assertThat(push(key, node, true)).isEqualTo(Reply.of(1));
            }
        }
    }

    private Reply push(int key, int node, boolean isRetry) {
        RunCommands push = new RunCommands(
                List.of(Command.of(Verbs.RPUSH, Key.of("key " + key), Bytes.utf8("v"))),
                Consistency.QUORUM,
                new CommandId(1, key),
                0,
                true,
                nodes.time().monotonicNanos() + 5 * SECOND);
        CompletableFuture<Result<List<Result<Executed>>>> result =
                nodes.api(node).execute(CLIENT, push.retry(isRetry)).toCompletableFuture();
        assertThat(nodes.time().runUntil(result::isDone, 10 * SECOND)).isTrue();
        return result.join().flatMap(List::getFirst).orElseThrow().reply();
    }
}
