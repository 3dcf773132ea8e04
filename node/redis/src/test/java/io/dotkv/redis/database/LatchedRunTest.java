package io.dotkv.redis.database;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.reflect.Reflection;
import io.dotkv.bus.PeerBookmarks;
import io.dotkv.commands.Command;
import io.dotkv.commands.Executed;
import io.dotkv.commands.KeyRequest;
import io.dotkv.commands.LatchRequest;
import io.dotkv.commands.Reply;
import io.dotkv.commands.verbs.Verbs;
import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.Key;
import io.dotkv.kernel.ports.SeededRandom;
import io.dotkv.kernel.simulated.SimulatedTime;
import io.dotkv.kernel.trace.TraceContext;
import io.dotkv.redis.Request;
import io.dotkv.redis.blocking.WaitingLines;
import io.dotkv.redis.blocking.WakeUps;
import io.dotkv.redis.keys.DataCommands;
import io.dotkv.redis.session.CommandSpec;
import io.dotkv.redis.session.ReplyChannel;
import io.dotkv.redis.session.Session;
import io.dotkv.redis.session.Sessions;
import io.dotkv.replication.api.Access;
import io.dotkv.replication.api.ClientApi;
import io.dotkv.replication.api.CommandHome;
import io.dotkv.replication.api.Consistency;
import io.dotkv.replication.api.KeyList;
import io.dotkv.replication.api.KeyPlace;
import io.dotkv.replication.api.ListFewKeys;
import io.dotkv.replication.api.Operation;
import io.dotkv.replication.api.Principal;
import io.dotkv.replication.api.RequestContext;
import io.dotkv.replication.api.Result;
import io.dotkv.replication.api.RunCommands;
import io.dotkv.replication.api.ScanPage;
import io.dotkv.storage.api.FewKeys;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** How long a program that computes holds its keys. */
class LatchedRunTest {

    private static final Key KEY = new Key(Bytes.utf8("k"));
    private static final Bytes OWN = Bytes.utf8("own");
    private static final ScanPage ENDLESS = new ScanPage(
            new KeyList(List.of(new KeyList.ListedKey(KEY.bytes(), Set.of())), 0, new KeyPlace(KEY.bytes(), true)));

    private static final Result<Executed> DONE = new Result.Done<>(new Executed(Reply.OK, Executed.Effect.NONE, 0));

    private final CompletableFuture<Void> keysFreed = new CompletableFuture<>();
    private final SimulatedTime time = new SimulatedTime(1);
    private final List<String> verbs = new ArrayList<>();
    private final CompletableFuture<Void> computed = new CompletableFuture<>();
    private final Databases databases = new Databases(
            new RecordingApi(),
            time,
            new SeededRandom(1),
            new DatabaseSettings(Consistency.ONE, 1, 1 << 20, Long.MAX_VALUE),
            Databases.Listeners.NONE);

    private boolean areKeysTaken;
    private boolean awaitsHandover;
    private long layoutVersion;

    private final class RecordingApi implements ClientApi {

        @Override
        @SuppressWarnings("unchecked") // Database 0 only scans and runs commands.
        public <R> CompletionStage<Result<R>> execute(RequestContext context, Operation<R> operation) {
            if (operation instanceof Operation.Scan) {
                CompletableFuture<Result<R>> page = new CompletableFuture<>();
                var _ = time.schedule(() -> page.complete(new Result.Done<>((R) ENDLESS)), TimeUnit.SECONDS.toNanos(1));
                return page;
            }
            if (operation instanceof ListFewKeys) {
                return Result.done((R) FewKeys.UNKNOWN);
            }
            List<? extends KeyRequest> commands = ((RunCommands) operation).requests();
            commands.forEach(request -> verbs.add(
                    request instanceof LatchRequest latch
                            ? latch.action().name()
                            : ((Command) request).verb().name()));
            if (areKeysTaken && verbs.getLast().equals("ACQUIRE")) {
                areKeysTaken = false;
                return keysFreed.thenCompose(_ -> Result.done((R) List.of(DONE)));
            }
            return Result.done((R) Collections.nCopies(commands.size(), DONE));
        }
    }

    private static final class Nobody implements ReplyChannel {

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

    private record User(String name, boolean writes) implements Principal {

        @Override
        public boolean has(Access access) {
            return writes || access.role() == Access.Role.READ || access.equals(Access.Role.WRITE.on(OWN));
        }
    }

    private CompletableFuture<Reply> computeThenRead(boolean mayWrite, Bytes... keys) {
        Requester caller = databases.newRequester(time);
        caller.context(new RequestContext(new User("user", mayWrite), () -> "", "", "", TraceContext.NONE));
        return databases
                .get(0)
                .run(
                        caller,
                        new Scope(List.of(keys), false, true),
                        keyspace -> computed.thenCompose(_ -> keyspace.run(Command.of(Verbs.named("get"), KEY))))
                .toCompletableFuture();
    }

    @Test
    void aReaderLosesItsKeysAfterTwoSecondsWithoutAFurtherCommand() {
        CompletableFuture<Reply> reply = computeThenRead(false, KEY.bytes());
        time.runFor(TimeUnit.MILLISECONDS.toNanos(1_900));
        assertThat(verbs).doesNotContain("RELEASE");
        time.runFor(TimeUnit.MILLISECONDS.toNanos(200));
        assertThat(verbs).endsWith("RELEASE");

        verbs.clear();
        time.runFor(TimeUnit.SECONDS.toNanos(3));
        assertThat(verbs).isEmpty();
        computed.complete(null);
        time.runFor(1);
        assertThat(reply)
                .isCompletedWithValue(
                        new Reply.Failed("ERR a user who may not write the keys holds them for at most 2 s"));
    }

    @Test
    void aKeyOfItsOwnDoesNotLetAReaderHoldOthersLonger() {
        CompletableFuture<Reply> reply = computeThenRead(false, OWN, KEY.bytes());
        time.runFor(TimeUnit.MILLISECONDS.toNanos(2_100));
        assertThat(verbs).endsWith("RELEASE");

        computed.complete(null);
        time.runFor(1);
        assertThat(reply.join()).asString().contains("at most 2 s");
    }

    @ParameterizedTest
    @ValueSource(strings = {"keys *", "dbsize", "flushdb", "flushall"})
    void aWriterThatListsKeysLosesItsOwnAfterThirtySeconds(String line) {
        Sessions sessions = new Sessions(databases);
        DataCommands.addTo(sessions, new WaitingLines(WakeUps.NONE), PeerBookmarks.NONE, () -> 1);
        Session session = sessions.open(
                new Nobody(), time, new RequestContext(new User("user", true), () -> "", "", "", TraceContext.NONE));
        Request request =
                new Request(Stream.of(line.split(" ")).map(Bytes::utf8).toList());
        CompletionStage<Reply> reply = databases
                .get(0)
                .run(
                        session.caller(),
                        new Scope(List.of(KEY.bytes()), false, true),
                        keyspace -> session.call(keyspace, request));
        time.runFor(TimeUnit.SECONDS.toNanos(29));
        assertThat(verbs).doesNotContain("RELEASE");

        time.runFor(TimeUnit.SECONDS.toNanos(3));
        assertThat(verbs).endsWith("RELEASE");
        assertThat(reply.toCompletableFuture().getNow(Reply.NIL)).asString().contains("lists keys has at most 30 s");
    }

    @Test
    void aWriterGoesOnWhetherItNamesKeysOrNot() {
        List<CompletableFuture<Reply>> replies = List.of(computeThenRead(true, KEY.bytes()), computeThenRead(true));
        time.runFor(TimeUnit.SECONDS.toNanos(5));
        assertThat(verbs).doesNotContain("RELEASE");

        computed.complete(null);
        time.runFor(1);
        assertThat(replies).extracting(reply -> reply.getNow(Reply.NIL)).containsOnly(Reply.OK);
    }

    @Test
    void aProgramInTheQueueForItsKeysProbesEachOnlyTwiceInASecond() {
        areKeysTaken = true;
        var _ = computeThenRead(true, OWN, KEY.bytes());
        time.runFor(TimeUnit.SECONDS.toNanos(1));

        assertThat(verbs).filteredOn("RENEW"::equals).hasSize(4);
    }

    @Test
    void aProgramThatHasGivenWayTakesNoLatchWhileThePartitionsAreHandedOver() {
        databases.home(Reflection.newProxy(CommandHome.class, (_, method, _) -> switch (method.getName()) {
            case "awaitsHandover" -> awaitsHandover;
            case "layoutVersion" -> layoutVersion;
            case "partitioning" -> Optional.empty();
            default -> true;
        }));
        areKeysTaken = true;
        computed.complete(null);
        CompletableFuture<Reply> reply = computeThenRead(true, OWN, KEY.bytes());
        layoutVersion++;
        awaitsHandover = true;
        time.runFor(TimeUnit.SECONDS.toNanos(1));
        assertThat(verbs).endsWith("RELEASE");

        verbs.clear();
        keysFreed.complete(null);
        time.runFor(TimeUnit.SECONDS.toNanos(5));
        assertThat(verbs).containsOnly("RELEASE");

        awaitsHandover = false;
        time.runFor(TimeUnit.SECONDS.toNanos(1));
        assertThat(reply).isCompletedWithValue(Reply.OK);
    }
}
