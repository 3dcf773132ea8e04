package io.dotkv.redis;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.Lists;
import io.dotkv.kernel.testkit.Until;
import io.dotkv.launcher.RespClient;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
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

/** Clients that race on real threads, and the commands for which the launcher connects the nodes. */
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

    private static int selected(RespClient client) {
        return Integer.parseInt(client.text("CLIENT", "INFO").replaceAll("(?s).* db=(\\d+) .*", "$1"));
    }

    @ParameterizedTest
    @CsvSource({"0, 0", "1, 1", "4, 4", "0, 1", "1, 4", "4, 0"})
    void aTransactionWithKeysInOneDatabaseCanSelectItAndTheSelectionStays(int before, int database) {
        String select = "SELECT " + database;
        String key = "selected" + before;
        try (RespClient client = client(0, before);
                RespClient other = client(1, database)) {
            assertThat(exec(client, "PING", select, "INCR " + key, select, "SELECT 16", "INCR " + key, "SELECT 7"))
                    .isEqualTo("[PONG, OK, 1, OK, -ERR DB index is out of range, 2, OK]");
            assertThat(selected(client)).isEqualTo(7);
            assertThat(other.text("GET", key)).isEqualTo("2");
        }
    }

    /**
     * The sizes are those of one call to the home, of replies beyond the first room, and of a call that is too long.
     */
    @ParameterizedTest
    @CsvSource({"0, 8, 1, 150", "4, 8, 1, 150", "0, 8, 30000, 40", "4, 1100, 1, 4"})
    void msetMgetAndDelAreAtomic(int database, int count, int bytes, int rounds) {
        List<String> keys = IntStream.range(0, count)
                .mapToObj(at -> "whole" + count + "." + bytes + ":" + at)
                .toList();
        BiFunction<String, Stream<String>, Object[]> request =
                (name, words) -> Stream.concat(Stream.of(name), words).toArray();

        List<Object> seen = ofClients(
                9,
                database,
                (number, client) -> IntStream.range(0, rounds)
                        .mapToObj(round -> switch ((number + round) % 5) {
                            case 0, 1 -> {
                                String value = number + "." + round + "v".repeat(bytes);
                                yield client.text(
                                        request.apply("MSET", keys.stream().flatMap(key -> Stream.of(key, value))));
                            }
                            case 2 -> client.text(request.apply("DEL", keys.stream()));
                            case 3 -> client.text(request.apply("EXISTS", keys.stream()));
                            default ->
                                new HashSet<>((List<?>) client.call(request.apply("MGET", keys.stream()))).size()
                                        + " value";
                        })
                        .toList());

        assertThat(seen).isSubsetOf("OK", "0", Integer.toString(count), "1 value");
    }

    @Test
    void aTransactionOverSeveralAvailableDatabasesRunsInOrder() {
        try (RespClient client = client(0, 0);
                RespClient other = client(1, 0)) {
            assertThat(exec(
                            client,
                            "SET spread zero",
                            "SELECT 2",
                            "SET spread two",
                            "MOVE spread 3",
                            "MGET spread spread",
                            "SELECT 3",
                            "COPY spread spread:copy DB 0",
                            "GET spread"))
                    .isEqualTo("[OK, OK, OK, 1, [null, null], OK, 1, two]");
            assertThat(other.text("MGET", "spread", "spread:copy")).isEqualTo("[zero, two]");
        }
    }

    @ParameterizedTest
    @CsvSource({
        "UNWATCH, SELECT 1, strict database",
        "UNWATCH, MOVE refused 1, strict database",
        "UNWATCH, COPY refused refused DB 1, strict database",
        "WATCH refused, SELECT 2, after WATCH",
        "WATCH refused, MOVE refused 2, after WATCH"
    })
    void aTransactionThatCannotBeIsolatedOverItsDatabasesAppliesNothing(String first, String crossing, String why) {
        try (RespClient client = client(0, 0)) {
            client.call((Object[]) first.split(" ", -1));

            assertThat(exec(client, "SET refused 1", crossing, "SET refused 2"))
                    .startsWith("-EXECABORT")
                    .contains(why);
            assertThat(selected(client)).isZero();
            for (int database = 0; database < 3; database++) {
                client.call("SELECT", database);
                assertThat(client.text("EXISTS", "refused")).isEqualTo("0");
            }
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2})
    void aWatchGuardsATransactionThatSelectsItsDatabase(int database) {
        try (RespClient client = client(0, database);
                RespClient other = client(1, database)) {
            client.call("WATCH", "reselected");
            client.call("SELECT", 0);
            other.call("SET", "reselected", "other");

            assertThat(exec(client, "SELECT " + database, "SET reselected own")).isEqualTo("null");
            assertThat(selected(client)).isZero();
        }
    }

    @ParameterizedTest
    @CsvSource({"0, 0", "0, 4097", "1, 0", "1, 70000", "5, 4097"})
    void aNameThatNoKeyCanHaveStandsBesideRealKeysAndCannotBeWritten(int database, int length) {
        String name = "n".repeat(length);
        String list = "beside" + length;
        try (RespClient client = client(0, database)) {
            client.call("RPUSH", list, "a", "b");
            assertThat(client.text("WATCH", name, list)).isEqualTo("OK");
            assertThat(exec(client, "GET " + name, "LLEN " + list, "DEL " + name))
                    .isEqualTo("[null, 2, 0]");

            for (String write : List.of("SET ? v", "MSET ! 1 ? 2", "RENAME ! ?", "RPOPLPUSH ! ?", "COPY ! ? DB 2")) {
                assertThat(client.text((Object[])
                                write.replace("?", name).replace("!", list).split(" ", -1)))
                        .as(write)
                        .startsWith("-ERR a key has 1 to 4000 bytes, not " + length);
            }
            assertThat(client.text("EXISTS", name, list, name, list)).isEqualTo("2");
            assertThat(client.text("BLPOP", name, list, 0)).isEqualTo("[" + list + ", a]");
            assertThat(client.text("BLPOP", name, "0.01")).isEqualTo("null");
        }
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
}
