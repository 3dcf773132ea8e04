package io.dotkv.simulation.scenario;

import static io.dotkv.simulation.SimulatedCluster.SECOND;

import com.google.common.collect.Lists;
import io.dotkv.commands.Command;
import io.dotkv.commands.Reply;
import io.dotkv.commands.verbs.Verbs;
import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.Key;
import io.dotkv.kernel.ports.Clock;
import io.dotkv.kernel.ports.SeededRandom;
import io.dotkv.kernel.trace.TraceContext;
import io.dotkv.redis.database.Database;
import io.dotkv.redis.database.DatabaseSettings;
import io.dotkv.redis.database.Databases;
import io.dotkv.redis.database.KeyProgram;
import io.dotkv.redis.database.Keyspace;
import io.dotkv.redis.database.Requester;
import io.dotkv.redis.database.Scope;
import io.dotkv.replication.api.ClientApi;
import io.dotkv.replication.api.Consistency;
import io.dotkv.replication.api.Operation;
import io.dotkv.replication.api.Principal;
import io.dotkv.replication.api.RequestContext;
import io.dotkv.replication.api.Result;
import io.dotkv.replication.api.RunCommands;
import io.dotkv.replication.local.LocalClientApi;
import io.dotkv.simulation.ScriptedNode;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.UnaryOperator;

/** A client of database 0 whose programs run on its own node. A line has a verb, a key and further words. */
public final class ProgramClient {

    private final Database database;
    private final Requester caller;

    /** @param tampering is put between the programs and the replication layer */
    public ProgramClient(ScriptedNode node, UnaryOperator<ClientApi> tampering) {
        this(node, tampering, Consistency.QUORUM);
    }

    ProgramClient(ScriptedNode node, UnaryOperator<ClientApi> tampering, Consistency level) {
        Clock clock = node.machine().clock();
        Databases databases = new Databases(
                tampering.apply(new LocalClientApi(node.replication(), clock)),
                clock,
                new SeededRandom(clock.monotonicNanos() + node.name().hashCode()),
                new DatabaseSettings(level, 5 * SECOND, 1 << 20, Long.MAX_VALUE),
                Databases.Listeners.NONE);
        databases.home(node.replication().home());
        this.database = databases.get(0);
        this.caller = databases.newRequester(node.machine().endpoint().scheduler());
        caller.context(new RequestContext(Principal.ANONYMOUS, () -> "client", "redis", "redis", TraceContext.NONE));
    }

    /** Makes the calls those of a caller that reserves no memory for replies, such as a client of gRPC. */
    public static ClientApi withoutReservations(ClientApi real) {
        return new ClientApi() {
            @Override
            @SuppressWarnings("unchecked")
            public <R> CompletionStage<Result<R>> execute(RequestContext context, Operation<R> operation) {
                return real.execute(
                        context,
                        operation instanceof RunCommands commands
                                ? (Operation<R>) commands.withAnyReplies()
                                : operation);
            }
        };
    }

    public CompletionStage<Reply> script(List<String> keys, KeyProgram program) {
        return database.run(caller, scopeOf(keys).ofScript(Bytes.utf8("script")), program);
    }

    public CompletionStage<Reply> transaction(List<String> keys, KeyProgram program) {
        return database.run(caller, scopeOf(keys).ofTransaction(false), program);
    }

    private static Scope scopeOf(List<String> keys) {
        return new Scope(keys.stream().map(Bytes::utf8).toList(), false, true);
    }

    public CompletionStage<List<Reply>> pipeline(List<String> lines) {
        List<Command> commands = Lists.transform(lines, ProgramClient::commandOf);
        List<Reply> replies = new ArrayList<>();
        return Requester.repeat(() -> database.run(
                                caller, List.copyOf(commands.subList(replies.size(), commands.size())))
                        .thenApply(some -> {
                            some.forEach(each -> replies.add(each.reply()));
                            return replies.size() < commands.size();
                        }))
                .thenApply(_ -> replies);
    }

    /** Gives a reply later, as a script that computes does. */
    public CompletionStage<Reply> after(long nanos, Reply reply) {
        return CompletableFuture.supplyAsync(
                () -> reply, task -> caller.scheduler().schedule(task, nanos));
    }

    /** Gives the last reply. An error ends the script. */
    public static CompletionStage<Reply> call(Keyspace keyspace, List<String> lines) {
        CompletionStage<Reply> last = CompletableFuture.completedFuture(Reply.NIL);
        for (String line : lines) {
            last = last.thenCompose(_ -> keyspace.require(commandOf(line)));
        }
        return last;
    }

    private static Command commandOf(String line) {
        List<String> words = List.of(line.split(" ", -1));
        return new Command(
                Verbs.named(words.getFirst()),
                Key.of(words.get(1)),
                words.stream().skip(2).map(Bytes::utf8).toList());
    }
}
