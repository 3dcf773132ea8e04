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
