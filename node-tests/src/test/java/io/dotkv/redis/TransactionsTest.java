package io.dotkv.redis;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.Lists;
import io.dotkv.kernel.testkit.Until;
import io.dotkv.launcher.RespClient;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.function.BiFunction;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Commands of many clients through three nodes. */
@Tag("integration")
class TransactionsTest {

    private static RespClient client(int number, int database) {
        RespClient client = RedisNodes.shared().client(number % 3);
        assertThat(client.call("SELECT", database)).isEqualTo("OK");
        return client;
    }

    /** All that so many clients return, which run at once. */
    private static List<Object> ofClients(int count, int database, BiFunction<Integer, RespClient, List<?>> work) {
        try (var threads = Executors.newVirtualThreadPerTaskExecutor()) {
            List<CompletableFuture<List<?>>> all = IntStream.range(0, count)
                    .mapToObj(number -> CompletableFuture.<List<?>>supplyAsync(
                            () -> {
                                try (RespClient client = client(number, database)) {
                                    return work.apply(number, client);
                                }
                            },
                            threads))
                    .toList();
            return all.stream().<Object>flatMap(one -> one.join().stream()).toList();
        }
    }

    private static List<String> times(int count, Supplier<String> call) {
        return Stream.generate(call).limit(count).toList();
    }

    private static List<String> numbersUpTo(int last) {
        return IntStream.rangeClosed(1, last).mapToObj(String::valueOf).toList();
    }

    /** Words are separated by spaces. */
    private static String exec(RespClient client, String... commands) {
        assertThat(client.call("MULTI")).isEqualTo("OK");
        for (String command : commands) {
            assertThat(client.call((Object[]) command.split(" ", -1))).isEqualTo("QUEUED");
        }
        return client.text("EXEC");
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1})
    void thirtyTwoClientsGetNoNumberTwiceOneWinnerAndNoElementTwice(int database) {
        int each = database == 0 ? 4 : 1;
        List<String> numbers = numbersUpTo(32 * each);
        try (RespClient client = client(0, database)) {
            client.call(Stream.concat(Stream.of("RPUSH", "race:list"), numbers.stream())
                    .toArray());
        }
        List<Object> seen = ofClients(
                32,
                database,
                (number, client) -> Stream.of(
                                List.of("won " + client.text("SET", "race:lock", number, "NX")),
                                times(each, () -> "number " + client.text("INCR", "race:number")),
                                times(each, () -> "element " + client.text("LPOP", "race:list")))
                        .flatMap(List::stream)
                        .toList());
        assertThat(seen)
                .containsOnlyOnce("won OK")
                .containsOnlyOnceElementsOf(Lists.transform(numbers, one -> "number " + one))
                .containsOnlyOnceElementsOf(Lists.transform(numbers, one -> "element " + one));
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1})
    void singleCommandsNeverSeeATransactionOverOneTagHalfDone(int database) {
        List<Object> seen = ofClients(
                6,
                database,
                (number, client) -> times(
                        8,
                        () -> number < 3
                                ? exec(
                                        client,
                                        "INCR {half}a",
                                        "INCR {half}b",
                                        "DECR {half}a",
                                        "DECR {half}b",
                                        "MGET {half}a {half}b")
                                : client.text("INCRBY", number == 3 ? "{half}a" : "{half}b", 0)));
        assertThat(seen).containsOnly("[1, 1, 0, 0, [0, 0]]", "0");
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1})
    void watchedIncrementsAreNotLost(int database) {
        ofClients(
                3,
                database,
                (_, client) -> times(4, () -> {
                    String committed;
                    do {
                        client.call("WATCH", "watched");
                        int seen = Integer.parseInt(Objects.toString(client.call("GET", "watched"), "0"));
                        committed = exec(client, "SET watched " + (seen + 1));
                    } while (committed.equals("null"));
                    return committed;
                }));
        try (RespClient client = client(1, database)) {
            assertThat(client.call("GET", "watched")).isEqualTo("12");
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1})
    void aRefusedCommandDiscardsItsTransactionAndAFailedOneDoesNot(int database) {
        try (RespClient client = client(0, database)) {
            assertThat(client.call("EXEC")).isEqualTo("-ERR EXEC without MULTI");
            client.call("MULTI");
            client.call("SET", "spoiled", 1);
            assertThat(client.call("NOSUCH", "a"))
                    .isEqualTo("-ERR unknown command 'NOSUCH', with args beginning with: 'a' ");
            assertThat(client.text("EXEC")).startsWith("-EXECABORT");
            assertThat(exec(client, "GET spoiled", "SET spoiled x", "INCR spoiled", "PING", "BLPOP spoiled 0"))
                    .startsWith("[null, OK, -ERR value is not an integer or out of range, PONG, -WRONGTYPE");
        }
    }

    @Test
    void aTransactionOverSeveralGroupsRunsInOrderOrIsRefusedWhereItIsStrict() {
        try (RespClient available = client(0, 0);
                RespClient strict = client(0, 1)) {
            String[] commands = {"SET apart:a 1", "RENAME apart:a apart:b", "MGET apart:a apart:b"};
            assertThat(exec(available, commands)).isEqualTo("[OK, OK, [null, 1]]");
            assertThat(exec(strict, commands)).startsWith("-CROSSSLOT");
            assertThat(strict.call("EXISTS", "apart:a", "apart:b")).isEqualTo(0L);
        }
    }

    @Test
    void aFailedWatchLetsNothingCommit() {
        try (RespClient client = client(0, 0)) {
            assertThat(client.text("WATCH", "unguarded", "")).startsWith("-ERR a key has 1 to 4000 bytes");
            assertThat(exec(client, "SET unguarded 1")).startsWith("-EXECABORT");
            assertThat(exec(client, "GET unguarded")).isEqualTo("[null]");
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1})
    void aPushAtOneNodeWakesAWaiterAtAnother(int database) {
        try (RespClient waiter = client(1, database);
                RespClient pusher = client(2, database)) {
            waiter.send("BLPOP", "woken:none", "woken", 0);
            Until.isTrue(Duration.ofMinutes(1), "it waits", () -> {
                try (RespClient local = client(1, 0)) {
                    return !local.text("INFO", "clients").contains("blocked_clients:0");
                }
            });
            pusher.call("RPUSH", "woken", "job");
            assertThat(waiter.read()).isEqualTo(List.of("woken", "job"));
        }
    }

    @Test
    void waitCountsTheOtherReplicasThatHaveConfirmed() {
        try (RespClient client = client(1, 0)) {
            client.call("SET", "waited", 1);
            assertThat(client.call("WAIT", 1, 0)).isIn(1L, 2L);
        }
    }

    /** Each key is read by pages of 1,000, and in database 0 is stored by element. */
    @ParameterizedTest
    @ValueSource(ints = {0, 1})
    void aLargeCollectionIsRenamedAndIntersected(int database) {
        try (RespClient client = client(2, database)) {
            client.call(Stream.concat(Stream.of("SADD", "{large}a"), numbersUpTo(1_050).stream())
                    .toArray());
            client.call("EXPIRE", "{large}a", 1_000);
            assertThat(client.call("RENAME", "{large}a", "{large}b")).isEqualTo("OK");
            assertThat(client.call("EXISTS", "{large}a")).isEqualTo(0L);
            assertThat(client.call("SINTERCARD", 2, "{large}b", "{large}b")).isEqualTo(1_050L);
            assertThat(client.call("PERSIST", "{large}b")).isEqualTo(1L);
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1})
    void aScanThatChangesItsNodeAtEachCallGivesEachKeyOnce(int database) {
        List<String> keys = Lists.transform(numbersUpTo(12), one -> "scanned:with:a:long:prefix:" + one);
        try (RespClient client = client(0, database)) {
            client.call(Stream.concat(Stream.of("MSET"), keys.stream().flatMap(key -> Stream.of(key, "v")))
                    .toArray());
        }
        List<Object> found = new ArrayList<>();
        Object cursor = "0";
        for (int call = 0; call == 0 || !cursor.equals("0"); call++) {
            try (RespClient client = client(call, database)) {
                List<?> reply =
                        (List<?>) Objects.requireNonNull(client.call("SCAN", cursor, "MATCH", "scanned:*", "COUNT", 3));
                cursor = reply.getFirst();
                found.addAll((List<?>) reply.getLast());
            }
        }
        assertThat(found).containsExactlyInAnyOrderElementsOf(keys);
    }

    /** Each call ends with a key or member that is deleted before the next. */
    @ParameterizedTest
    @CsvSource({"0, SCAN", "1, SCAN", "0, SSCAN", "1, SSCAN"})
    void aScanThatChangesItsNodeGoesOnBehindWhatWasDeleted(int database, String verb) {
        boolean ofKeys = verb.equals("SCAN");
        List<String> names = Lists.transform(numbersUpTo(ofKeys ? 30 : 300), one -> "thinned:" + one);
        try (RespClient client = client(0, database)) {
            names.forEach(name -> client.send(ofKeys ? words("SET " + name + " v") : words("SADD thinned " + name)));
            names.forEach(_ -> client.read());
        }
        List<Object> found = new ArrayList<>();
        Object cursor = "0";
        for (int call = 0; call == 0 || !cursor.equals("0"); call++) {
            try (RespClient client = client(call, database)) {
                String start = ofKeys ? "SCAN " : "SSCAN thinned ";
                List<?> reply = (List<?>) Objects.requireNonNull(
                        client.call(words(start + cursor + " MATCH thinned:* COUNT " + names.size() / 7)));
                cursor = reply.getFirst();
                List<?> page = (List<?>) reply.getLast();
                found.addAll(page);
                if (!page.isEmpty()) {
                    client.call(words((ofKeys ? "DEL " : "SREM thinned ") + page.getLast()));
                }
            }
        }
        assertThat(found).containsExactlyInAnyOrderElementsOf(names);
    }

    private static Object[] words(String command) {
        return command.split(" ", -1);
    }
}
