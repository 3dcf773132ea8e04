package io.dotkv.simulation.workload;

import static io.dotkv.simulation.SimulatedCluster.MILLI;
import static io.dotkv.simulation.SimulatedCluster.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import io.dotkv.commands.Reply;
import io.dotkv.kernel.DatabaseKeys;
import io.dotkv.kernel.Key;
import io.dotkv.kernel.testkit.Soak;
import io.dotkv.simulation.ScriptedNode;
import io.dotkv.simulation.SimulatedCluster;
import io.dotkv.simulation.machine.SimulatedDisk;
import io.dotkv.simulation.redis.Pipeline;
import io.dotkv.simulation.redis.PipelineAnswer;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.SequencedSet;
import java.util.concurrent.CompletableFuture;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Clients repeat commands that take several calls, on keys of different partitions, while one node fails. Those of the
 * other nodes must get the same replies in each round.
 */
@Tag("simulation")
class SurvivingClientsTest {
    private static final Pattern KEY = Pattern.compile("\\b[KLM]\\b");

    /** Two such replies exceed a receipt. */
    private static final String BIG = "x".repeat(50_000);

    /** Each round leaves no key. After {@code &} come the requests of a second connection, which begins later. */
    private static final List<String> ROUNDS = """
            MSET K 1 L 2 M 3;MGET K L M;DEL K L M
            MSETNX K 1 L 2;INCR K;INCR L;INCR M;EXISTS K L M;UNLINK K L M
            RPUSH K a b;RENAME K L;RENAMENX L M;LPOP M 9;DEL K L
            RPUSH K a b;COPY K L;LPOP L 9;DEL K
            INCR K;COPY K L DB 2;MOVE K 2;SELECT 2;GETDEL K;GETDEL L
            SADD K a b;SADD L b c;SDIFFSTORE K K L;SMOVE K L a;SUNIONSTORE M K L;DEL K L M
            ZADD K 1 a;ZADD L 2 a;ZUNIONSTORE K 2 K L;ZRANGESTORE M K 0 -1;ZPOPMIN M;DEL K L
            RPUSH K 2 1;SORT K STORE L;LMOVE L M LEFT LEFT;LMPOP 2 L K LEFT;DEL K L M
            SET K a;SET L b;BITOP XOR K K L;BITCOUNT K;DEL K L
            MULTI;INCR K;INCR L;EXEC;DEL K L
            MULTI;INCR K;SELECT 2;INCR L;EXEC;DEL L;SELECT 0;DEL K
            SET K BIG;GET K;GET K;INCR L;GET K;GETDEL K;DEL L
            WATCH K L;GET K;MULTI;INCR K;DEL K;EXEC
            BLPOP K L 0&RPUSH L a
            BZPOPMIN K 0&ZADD K 1 a
            BLMOVE K L LEFT LEFT 0;LPOP L 9&RPUSH K a
            XREAD BLOCK 0 STREAMS K L 0 0;DEL L&XADD L 1-1 f a
            XGROUP CREATE K g 0 MKSTREAM;XREADGROUP GROUP g c BLOCK 0 STREAMS K >;XACK K g 1-1;DEL K&XADD K 1-1 f a
            XADD K 1-1 f a;XADD L 1-1 f a;XGROUP CREATE K g 0;XGROUP CREATE L g 0;\
            XREADGROUP GROUP g c STREAMS K L > >;DEL K L
            SELECT OWN;MSET K 1 L 2 M 3;FLUSHDB;DBSIZE
            SELECT OWN;SET K 1;MULTI;INCR L;FLUSHDB;INCR M;EXEC;DEL K L M
            SELECT OWN;SET K 1;RANDOMKEY;MULTI;KEYS *;DEL K;EXEC
            """.lines().toList();

    enum Fault {
        KILL,
        CUT,
        RESTART,
        PAUSE,
        STOP
    }

    @AutoClose
    private final SimulatedCluster c = SimulatedCluster.of(3);

    private final List<Client> clients = new ArrayList<>();
    private int freeDatabase = 3;
    private boolean isOver;

    /** The first home is n1. */
    static Stream<Arguments> faults() {
        return IntStream.range(0, 3)
                .boxed()
                .flatMap(turn -> Stream.of("n1", "n2")
                        .flatMap(node -> Stream.of(Fault.values()).map(fault -> Arguments.of(fault, node, turn))))
                .limit(Soak.size(2, Integer.MAX_VALUE));
    }

    @ParameterizedTest
    @MethodSource("faults")
    void theyNoticeNothingButADelay(Fault fault, String node, int turn) {
        ScriptedNode victim = c.node(node);
        List<String> survivors = List.of(node.equals("n1") ? "n2" : "n1", "n3");
        RedisSessions sessions = new RedisSessions(c.clientAt("n3"), 5 * SECOND, true);
        for (String round : ROUNDS) {
            for (int copy = 0; copy < (round.contains("OWN") ? 4 : 6); copy++) {
                clients.add(new Client(sessions, c.node(survivors.get(copy % 2)), round));
            }
        }
        CompletableFuture<?> ended = CommandRounds.all(clients.stream().map(Client::repeat));
        c.passUntil(() -> clients.stream().noneMatch(client -> client.answers.isEmpty()));
        c.pass(7L * turn * MILLI);

        isOver = true;
        switch (fault) {
            case KILL -> victim.kill();
            case RESTART -> victim.restart(SimulatedDisk::losePower);
            case CUT -> c.cut(node, survivors.toArray(String[]::new));
            case PAUSE -> victim.pause(3 * SECOND);
            case STOP -> victim.stop();
        }
        c.await(ended);
        c.await(CommandRounds.all(clients.stream().map(Client::repeat)));

        assertThat(clients.stream()
                        .filter(client -> client.answers.size() > 1
                                || !client.answers.getFirst().isDone())
                        .map(client -> client.round + " at " + client.node.name() + ": " + client.answers)
                        .map(text -> text.replace(BIG, "BIG")))
                .isEmpty();
    }

    private final class Client {
        final SequencedSet<PipelineAnswer> answers = new LinkedHashSet<>();
        final RedisSessions sessions;
        final ScriptedNode node;
        final String round;

        Client(RedisSessions sessions, ScriptedNode node, String round) {
            this.sessions = sessions;
            this.node = node;
            int database = round.contains("OWN") ? freeDatabase++ : 2;
            this.round = KEY.matcher(round.replace("OWN", Integer.toString(database)))
                    .replaceAll("$0-" + clients.size());
            ClientPorts ports = c.clientAt("n3");
            for (String letter : List.of("K-", "L-", "M-")) {
                c.commanded(letter + clients.size());
                ports.history().commanded(DatabaseKeys.stored(database, Key.of(letter + clients.size())));
            }
        }

        CompletableFuture<Boolean> repeat() {
            String[] connections = round.split("&", -1);
            CompletableFuture<List<Reply>> replies = send(connections[0]);
            if (connections.length > 1) {
                CompletableFuture<Void> due = new CompletableFuture<>();
                node.machine().endpoint().in(10 * MILLI, () -> due.complete(null));
                replies = replies.thenCombine(
                        due.thenCompose(_ -> send(connections[1])),
                        (first, second) ->
                                Stream.concat(first.stream(), second.stream()).toList());
            }
            return replies.thenCompose(all -> {
                // A fault may abort a transaction that watches keys.
                if (!(round.startsWith("WATCH") && isOver && all.getLast().equals(Reply.NIL_ARRAY))) {
                    answers.add(PipelineAnswer.of(all));
                }
                return isOver ? CompletableFuture.completedFuture(true) : repeat();
            });
        }

        private CompletableFuture<List<Reply>> send(String lines) {
            Pipeline pipeline =
                    new Pipeline(0, List.of(lines.replace("BIG", BIG).split(";", -1)), _ -> {});
            return sessions.run(node.machine(), pipeline.requests()).toCompletableFuture();
        }
    }
}
