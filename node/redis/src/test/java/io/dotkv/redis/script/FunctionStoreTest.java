package io.dotkv.redis.script;

import static org.assertj.core.api.Assertions.assertThat;

import io.dotkv.commands.Reply;
import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.ports.Clock;
import io.dotkv.kernel.ports.SeededRandom;
import io.dotkv.kernel.simulated.SimulatedTime;
import io.dotkv.kernel.trace.TraceContext;
import io.dotkv.redis.database.DatabaseSettings;
import io.dotkv.redis.database.Databases;
import io.dotkv.redis.database.Errors;
import io.dotkv.redis.session.CommandSpec;
import io.dotkv.redis.session.ReplyChannel;
import io.dotkv.redis.session.Session;
import io.dotkv.redis.session.Sessions;
import io.dotkv.replication.CountingNodes;
import io.dotkv.replication.api.Consistency;
import io.dotkv.replication.api.Failure;
import io.dotkv.replication.api.FunctionCatalog;
import io.dotkv.replication.api.FunctionCatalog.Declaration;
import io.dotkv.replication.api.FunctionCatalog.Library;
import io.dotkv.replication.api.Operation;
import io.dotkv.replication.api.Principal;
import io.dotkv.replication.api.RequestContext;
import io.dotkv.replication.api.Result;
import java.util.List;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class FunctionStoreTest {

    private static final long MILLISECOND = 1_000_000;

    private final CountingNodes replicas = new CountingNodes();
    private final SimulatedTime time = replicas.time();
    private final FunctionStore here = new FunctionStore();
    private final FunctionStore there = new FunctionStore();
    private @Nullable Failure failure;
    private int operations;
    private long sleptNanos;

    private final Session session = new Sessions(new Databases(
                    this::execute,
                    new SleepingClock(),
                    new SeededRandom(1),
                    new DatabaseSettings(Consistency.QUORUM, 5_000 * MILLISECOND, 1 << 20, Long.MAX_VALUE),
                    Databases.Listeners.NONE))
            .open(
                    new NoConnection(),
                    time,
                    new RequestContext(Principal.ANONYMOUS, () -> "client", "redis", "redis", TraceContext.NONE));

    FunctionStoreTest() {
        // The nodes learn each other's formats.
        time.runFor(10_000 * MILLISECOND);
    }

    private <R> CompletionStage<Result<R>> execute(RequestContext context, Operation<R> operation) {
        operations++;
        return failure == null ? replicas.api(0).execute(context, operation) : Result.refused(failure);
    }

    private <T> T await(CompletionStage<T> stage) {
        for (int left = 10_000; left > 0 && !stage.toCompletableFuture().isDone(); left--) {
            time.runFor(MILLISECOND);
        }
        return stage.toCompletableFuture().getNow(null);
    }

    private CompletionStage<Reply> load(String name, int bytes) {
        Library library =
                new Library(name, Bytes.wrap(new byte[bytes]), List.of(new Declaration(name, Bytes.EMPTY, List.of())));
        return here.change(session, before -> before.with(new FunctionCatalog(List.of(library))), () -> {});
    }

    @Test
    void concurrentChangesAllHoldOnAnotherNodeWhenTheyReply() {
        assertThat(await(there.current(session)).callees()).isEmpty();
        List.of(load("a", 1), load("b", 1), load("c", 1)).forEach(this::await);
        assertThat(await(there.current(session)).callees()).containsOnlyKeys("a", "b", "c");
    }

    @Test
    void callsShareOneReadForEachLease() {
        await(there.current(session));
        time.runFor(250 * MILLISECOND);
        List.of(there.current(session), there.current(session)).forEach(this::await);
        await(there.current(session));
        assertThat(operations).isEqualTo(2);
    }

    @Test
    void aNodeThatIsCutOffCallsItsLastCopyAndChangesNothing() {
        await(load("a", 1));
        time.runFor(60_000 * MILLISECOND);
        failure = new Failure(Failure.Reason.DEADLINE, "No majority has answered.");
        assertThat(await(here.current(session)).callees()).containsOnlyKeys("a");
        assertThat(await(load("b", 1).exceptionally(Errors::of)))
                .matches(reply -> Reply.hasCause(reply, Reply.Cause.NOT_APPLIED));
    }

    @Test
    void theCatalogIsBounded() {
        assertThat(await(load("a", FunctionCatalog.MAX_BYTES - 100))).isEqualTo(Reply.OK);
        assertThat(await(load("b", 100))).isEqualTo(new Reply.Failed("ERR " + FunctionCatalog.TOO_LARGE));
    }

    @Test
    void aLeaseEndsWhileTheMachineSleeps() {
        await(there.current(session));
        sleptNanos += 250 * MILLISECOND;
        await(there.current(session));
        await(there.current(session));

        assertThat(operations).isEqualTo(2);
    }

    private final class SleepingClock implements Clock {
        @Override
        public long monotonicNanos() {
            return time.monotonicNanos();
        }

        @Override
        public long wallMillis() {
            return time.wallMillis();
        }

        @Override
        public long skippedNanos() {
            return sleptNanos;
        }
    }

    private static final class NoConnection implements ReplyChannel {
        @Override
        public void send(Reply reply, @Nullable CommandSpec command) {}

        @Override
        public void flush() {}

        @Override
        public boolean isWritable() {
            return true;
        }

        @Override
        public void close() {}
    }
}
