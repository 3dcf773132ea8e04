package io.dotkv.replication;

import static org.assertj.core.api.Assertions.assertThat;

import io.dotkv.commands.Command;
import io.dotkv.commands.CommandId;
import io.dotkv.commands.verbs.Verbs;
import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.Key;
import io.dotkv.kernel.PartitionId;
import io.dotkv.kernel.trace.TraceContext;
import io.dotkv.replication.api.Consistency;
import io.dotkv.replication.api.Principal;
import io.dotkv.replication.api.RequestContext;
import io.dotkv.replication.api.Result;
import io.dotkv.replication.api.RunCommands;
import io.dotkv.storage.api.ExpiryListener;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Three nodes without requests read nothing of their engines. */
class IdleCostTest {
    private static final long SECOND = TimeUnit.SECONDS.toNanos(1);
    private static final RequestContext CLIENT =
            new RequestContext(Principal.ANONYMOUS, () -> "client", "rpc", "rpc", TraceContext.NONE);

    private final CountingNodes nodes = new CountingNodes();
    private final List<Bytes> expired = new ArrayList<>();

    @Test
    void idleNodesOpenNoCursorAlsoWithKeysThatExpireLaterAndAListenerForThem() {
        nodes.storage(0).onExpiry(new ExpiryListener() {
            @Override
            public boolean wants(PartitionId partition) {
                return true;
            }

            @Override
            public void expired(Bytes key, boolean isStrict, Expiry what) {
                expired.add(key);
            }
        });
        nodes.time().runFor(5 * SECOND);
        List.of(
                        "set soon v ex 1",
                        "set later v ex 200",
                        "set lock v px 30000",
                        "del lock",
                        "incr count",
                        "set count 0",
                        "hincrby job tries 1",
                        "del job",
                        "xadd events * job done",
                        "zadd queue 1 job",
                        "zpopmin queue")
                .forEach(this::run);
        nodes.time().runFor(100 * SECOND);
        assertThat(expired).hasSize(40);
        long cursors = nodes.cursors();
        double reads = nodes.cost().reads();

        nodes.time().runFor(60 * SECOND);

        assertThat(nodes.cursors() - cursors).as("cursors").isZero();
        assertThat(nodes.cost().reads() - reads).as("reads").isZero();
        nodes.time().runFor(42 * SECOND);
        assertThat(expired).hasSize(80);
    }

    /** Runs a command on 40 keys, which lie in all partitions. */
    private void run(String line) {
        List<String> words = List.of(line.split(" ", -1));
        Bytes[] arguments = words.stream().skip(2).map(Bytes::utf8).toArray(Bytes[]::new);
        List<Command> commands = IntStream.range(0, 40)
                .mapToObj(number -> Command.of(Verbs.named(words.getFirst()), Key.of(words.get(1) + number), arguments))
                .toList();
        long deadline = nodes.time().monotonicNanos() + 5 * SECOND;
        var done = nodes.api(0)
                .execute(
                        CLIENT,
                        new RunCommands(
                                commands,
                                Consistency.QUORUM,
                                new CommandId(line.hashCode(), 0),
                                0,
                                0,
                                null,
                                false,
                                deadline))
                .toCompletableFuture();
        assertThat(nodes.time().runUntil(done::isDone, SECOND)).isTrue();
        assertThat(done.join().orElseThrow()).allMatch(Result.Done.class::isInstance);
    }
}
