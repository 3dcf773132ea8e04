package io.dotkv.redis.database;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.reflect.Reflection;
import io.dotkv.commands.Executed;
import io.dotkv.commands.Reply;
import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.ports.SeededRandom;
import io.dotkv.kernel.simulated.SimulatedTime;
import io.dotkv.kernel.trace.TraceContext;
import io.dotkv.replication.api.ClientApi;
import io.dotkv.replication.api.CommandHome;
import io.dotkv.replication.api.Consistency;
import io.dotkv.replication.api.Operation;
import io.dotkv.replication.api.Principal;
import io.dotkv.replication.api.RequestContext;
import io.dotkv.replication.api.Result;
import io.dotkv.replication.api.RunCommands;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Each letter of a script's name is a key with a home of its own. All latches are granted, so only the queue waits. */
class ProgramQueueTest {

    private final SimulatedTime time = new SimulatedTime(1);
    private final Map<String, CompletableFuture<Reply>> begun = new LinkedHashMap<>();
    private final Databases databases = new Databases(
            new GrantingApi(),
            time,
            new SeededRandom(1),
            new DatabaseSettings(Consistency.QUORUM, TimeUnit.SECONDS.toNanos(5), 1 << 20, Long.MAX_VALUE),
            Databases.Listeners.NONE);

    private static final class GrantingApi implements ClientApi {
        @Override
        @SuppressWarnings("unchecked") // The scripts only take latches.
        public <R> CompletionStage<Result<R>> execute(RequestContext context, Operation<R> operation) {
            return Result.done((R) Collections.nCopies(
                    ((RunCommands) operation).requests().size(),
                    new Result.Done<>(new Executed(Reply.OK, Executed.Effect.NONE, 0))));
        }
    }

    @BeforeEach
    void eachKeyHasItsOwnHome() {
        databases.home(Reflection.newProxy(CommandHome.class, (_, method, arguments) -> switch (method.getName()) {
            case "exists" -> ((List<?>) Objects.requireNonNull(arguments)[2]).size() == 1;
            case "layoutVersion" -> 1L;
            default -> Optional.empty();
        }));
    }

    @Test
    void scriptsWithSeveralHomesWaitOnlyForThoseThatNameOneOfTheirKeys() {
        start("ab", "ax", "by", "bz", "aw");
        assertThat(begun).containsOnlyKeys("ab");

        end("ab");
        assertThat(begun).containsOnlyKeys("ax", "by");
        end("by");
        assertThat(begun).containsOnlyKeys("ax", "bz");
        end("ax");
        assertThat(begun).containsOnlyKeys("aw", "bz");
    }

    @Test
    void aScriptWithOneHomeLeavesTheQueueEarlyAndAlone() {
        start("ab", "ax", "a");

        time.runFor(TimeUnit.SECONDS.toNanos(4));
        assertThat(begun).containsOnlyKeys("ab", "a");
        time.runFor(TimeUnit.SECONDS.toNanos(2));
        assertThat(begun).containsOnlyKeys("ab", "a", "ax");
    }

    private void start(String... names) {
        for (String name : names) {
            Requester caller = databases.newRequester(time);
            caller.context(new RequestContext(Principal.ANONYMOUS, () -> "", "", "", TraceContext.NONE));
            List<Bytes> keys =
                    name.chars().mapToObj(Character::toString).map(Bytes::utf8).toList();
            var _ = databases
                    .get(0)
                    .run(
                            caller,
                            new Scope(keys, false, true).ofScript(Bytes.utf8(name)),
                            _ -> begun.computeIfAbsent(name, _ -> new CompletableFuture<>()));
        }
        time.runFor(1);
    }

    private void end(String name) {
        Objects.requireNonNull(begun.remove(name)).complete(Reply.OK);
        time.runFor(1);
    }
}
