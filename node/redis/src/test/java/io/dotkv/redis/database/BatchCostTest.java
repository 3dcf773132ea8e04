package io.dotkv.redis.database;

import static org.assertj.core.api.Assertions.assertThat;

import io.dotkv.commands.Argument;
import io.dotkv.commands.Reply;
import io.dotkv.kernel.Bytes;
import io.dotkv.redis.Request;
import io.dotkv.redis.SessionClient;
import io.dotkv.redis.SimulatedRedis;
import io.dotkv.redis.session.CommandSpec;
import io.dotkv.redis.session.Handler;
import io.dotkv.redis.session.KeyPositions;
import io.dotkv.replication.CountingNodes;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What busy clients of the home cost three nodes. Each test prints its figures. */
class BatchCostTest {
    private static final int CLIENTS = 50;
    private static final int ROUNDS = 8;
    private static final int VALUE_BYTES = 30_000;

    /** The calls of the scripts of a BullMQ job. */
    private static final String JOB = """
            incr id,hget meta max,hmset job# name note data {},xadd events maxlen ~ 10000 * event added,\
            hmget meta paused,lpush wait #,zadd marker 0 0,xadd events maxlen ~ 10000 * event waiting,lindex wait -1,\
            rpoplpush wait active,set lock# token px 30000,xadd events * event active,hincrby job# ats 1,hgetall job#,\
            get lock#,del lock#,srem stalled #,lrem active -1 #,xtrim events maxlen ~ 10000,zadd completed # #,\
            hset job# finishedOn 1,xadd events * event completed,zcard prioritized""";

    private final SimulatedRedis redis = new SimulatedRedis();
    private final List<SessionClient> clients =
            Stream.generate(redis::client).limit(CLIENTS).toList();
    private int number;

    private record Cost(double events, double calls) {}

    @AfterEach
    void close() {
        redis.close();
    }

    @ParameterizedTest
    @CsvSource({
        "LPUSH k #, LPUSH k #",
        "LPUSH k # #, LPOP k",
        "HSET k # v, HSET k # v",
        "ZADD k # #, ZADD k # #",
        "ZADD k # # # x#, ZPOPMAX k",
        "XADD k * f #, XADD k * f #"
    })
    void aCommandOnABusyCollectionHasAboutOneEvent(String filling, String request) {
        var _ = costOf(filling);
        Cost cost = costOf(request);

        assertThat(cost.events).isLessThanOrEqualTo(1.2);
        assertThat(cost.calls).isLessThanOrEqualTo(0.15);
    }

    @Test
    void theIncrementsOfABatchShareTheirEvents() {
        assertThat(costOf("INCR k").events).isLessThanOrEqualTo(0.1);
        clients.getFirst().expect("GET k > " + CLIENTS * ROUNDS);
    }

    @Test
    void scriptsOnDifferentKeysShareTheirBatches() {
        assertThat(costOf("EVAL incr 1 k#").calls).isLessThanOrEqualTo(0.3);
    }

    @Test
    void aBusyJobHasFewEvents() {
        Handler.OnKeys job = (session, request, keyspace) -> {
            CompletionStage<Reply> last = CompletableFuture.completedFuture(Reply.OK);
            for (String call :
                    JOB.replace("#", Argument.shown(request.words().get(1))).split(",", -1)) {
                Request next =
                        new Request(Stream.of(call.split(" ")).map(Bytes::utf8).toList());
                last = last.thenCompose(reply -> reply instanceof Reply.Failed
                        ? CompletableFuture.completedFuture(reply)
                        : session.call(keyspace, next));
            }
            return last;
        };
        clients.getFirst()
                .session()
                .commands()
                .add(CommandSpec.program("job", 4, KeyPositions.counted(2), job, CommandSpec.Flag.SCRIPT));

        assertThat(costOf("JOB # 1 wait").events).isLessThanOrEqualTo(24);
    }

    @Test
    void aDeleteOfSeveralKeysReadsNoValueWhileItWaitsForMemory() {
        assertThat(readsOfADelete(4 * VALUE_BYTES)).isLessThan(2 * readsOfADelete(Integer.MAX_VALUE));
    }

    private static double readsOfADelete(long uncommittedBytes) {
        CountingNodes nodes = new CountingNodes(CountingNodes.DEFAULTS.withUncommittedBytes(uncommittedBytes));
        try (SimulatedRedis own = new SimulatedRedis(nodes, Set.of())) {
            List<SessionClient> all =
                    Stream.generate(own::client).limit(CLIENTS).toList();
            IntStream.range(0, CLIENTS)
                    .forEach(at -> all.get(at).expect("SET k%d %s > OK".formatted(at, "v".repeat(VALUE_BYTES))));
            CountingNodes.Cost before = own.cost();
            IntStream.range(0, CLIENTS).forEach(at -> all.get(at).send("DEL k%d none%1$d".formatted(at)));
            assertThat(all.stream().map(SessionClient::read)).containsOnly("1");
            double reads = own.cost().since(before, CLIENTS).reads();
            System.out.println("DEL with a memory of " + uncommittedBytes + " bytes: " + reads + " reads");
            return reads;
        }
    }

    /** A new number replaces the {@code #} of each request. */
    private Cost costOf(String request) {
        long events = redis.events();
        CountingNodes.Cost before = redis.cost();
        for (int round = 0; round < ROUNDS; round++) {
            clients.forEach(each -> each.send(request.replace("#", Integer.toString(++number))));
            assertThat(clients.stream().map(SessionClient::read)).noneMatch(reply -> reply.startsWith("-"));
        }
        int count = CLIENTS * ROUNDS;
        Cost cost = new Cost(
                (redis.events() - events) / (double) count,
                redis.cost().since(before, count).calls());
        System.out.println(request + ": " + cost);
        return cost;
    }
}
