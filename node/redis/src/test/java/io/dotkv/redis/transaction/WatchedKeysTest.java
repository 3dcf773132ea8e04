package io.dotkv.redis.transaction;

import static org.assertj.core.api.Assertions.assertThat;

import io.dotkv.redis.SessionClient;
import io.dotkv.redis.SimulatedRedis;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What aborts a transaction, when the watcher and the writers use three different nodes. */
class WatchedKeysTest {

    /** So many members are stored by element in database 0. */
    private static final String MANY =
            IntStream.range(0, 600).mapToObj(String::valueOf).collect(Collectors.joining(" "));

    /** Commands before the watch, commands of one writer, and those of another. */
    private static final List<String> UNDONE = List.of(
            "PING > SET K 1 > DEL K",
            "PING > RPUSH K 1 > LPOP K",
            "PING > MULTI, SET K 1, DEL K, EXEC > PING",
            "SET K 1 > SET K 2 > SET K 1",
            "SET K 1 > INCR K > DECR K",
            "SET K 1 > EXPIRE K 1000 > PERSIST K",
            "HSET K f 1 > HSET K g 1 > HDEL K g",
            "HSET K f 1 > EXPIRE K 1000 > PERSIST K",
            "RPUSH K 1 > RPUSH K 2 > RPOP K",
            "SADD K a > SADD K b > SREM K b",
            "ZADD K 1 a > ZADD K 2 b > ZREM K b",
            "SADD K " + MANY + " > SADD K b > SREM K b",
            "SADD K " + MANY + " > EXPIRE K 1000 > PERSIST K",
            "RPUSH K " + MANY + " > RPUSH K b > RPOP K");

    private static final List<String> UNTOUCHED = List.of(
            "PING > SET K:other 1 > DEL K:other",
            "PING > DEL K, LPOP K, EXPIRE K 1 > GET K",
            "SET K 1 > SET K:other 1, SETNX K 2 > DEL K:other",
            "HSET K f 1 > HDEL K g > WATCH K, HGETALL K",
            "SADD K " + MANY + " > SADD K:other " + MANY + " > DEL K:other");

    @AutoClose
    private final SimulatedRedis redis = new SimulatedRedis();

    @ParameterizedTest
    @ValueSource(ints = {0, 1})
    void aChangeThatIsUndoneAgainAbortsTheTransaction(int database) {
        assertThat(UNDONE).noneMatch(steps -> commits(database, "{undone" + UNDONE.indexOf(steps) + "}", steps));
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1})
    void readsAndWritesToOtherKeysOfItsGroupDoNotAbortIt(int database) {
        assertThat(UNTOUCHED)
                .allMatch(steps -> commits(database, "{untouched" + UNTOUCHED.indexOf(steps) + "}", steps));
    }

    private boolean commits(int database, String key, String steps) {
        String[] parts = steps.split(" > ", -1);
        SessionClient watcher = redis.client(0, database);
        run(watcher, key, parts[0] + ", WATCH K");
        run(redis.client(1, database), key, parts[1]);
        run(redis.client(2, database), key, parts[2]);
        run(watcher, key, "MULTI, SET K:result 1");
        String reply = watcher.call("EXEC");
        assertThat(reply).isIn("[OK]", "null");
        return reply.equals("[OK]");
    }

    private static void run(SessionClient client, String key, String commands) {
        for (String command : commands.split(", ", -1)) {
            assertThat(client.call(command.replace(" K", " " + key))).doesNotStartWith("-");
        }
    }
}
