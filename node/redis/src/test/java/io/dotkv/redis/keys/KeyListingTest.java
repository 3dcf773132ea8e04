package io.dotkv.redis.keys;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.Lists;
import io.dotkv.bus.PeerBookmarks;
import io.dotkv.commands.Reply;
import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.collections.Element;
import io.dotkv.redis.SessionClient;
import io.dotkv.redis.SimulatedRedis;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

class KeyListingTest {
    @AutoClose
    private final SimulatedRedis redis = new SimulatedRedis();

    private final SessionClient client = redis.client(0, 2);

    /** Returns the names in the order of their bytes. */
    private List<String> fill(int keys) {
        List<String> names = IntStream.range(0, keys)
                .mapToObj(number -> "k" + number)
                .sorted()
                .toList();
        Lists.partition(names, 100).forEach(some -> client.expect("MSET " + String.join(" v ", some) + " v > OK"));
        return names;
    }

    private List<String> scanFrom(String start, IntFunction<SessionClient> clientOfCall) {
        List<String> found = new ArrayList<>();
        String cursor = start;
        for (int call = 0; call == 0 || !cursor.equals("0"); call++) {
            SessionClient caller = clientOfCall.apply(call);
            caller.send("SCAN " + cursor);
            List<Reply> reply = ((Reply.Items) caller.reply()).items();
            cursor = SessionClient.text(reply.getFirst());
            found.addAll(Lists.transform(((Reply.Items) reply.getLast()).items(), SessionClient::text));
        }
        return found;
    }

    @Test
    void aSmallDatabaseIsListedInOrderWithOneCallToAPeer() {
        client.expect("KEYS * > []");
        List<String> names = fill(30);
        double before = redis.cost().calls();

        client.expect("KEYS * > " + names + "\nDBSIZE > 30");

        assertThat(redis.cost().calls() - before).isEqualTo(2);
    }

    @Test
    void aCountBeyondTheFirstPageHasTheLiveKeysOfAllTypes() {
        fill(1_500);
        for (int number = 0; number < 10; number++) {
            for (String command : List.of(
                    "INCR i#",
                    "HSET h# f v",
                    "SETBIT b# 9 1",
                    "RPUSH l#" + " x".repeat(70),
                    "DEL k#",
                    "SET e# v PX 5")) {
                client.call(command.replace("#", String.valueOf(number)));
            }
        }
        redis.pass(Duration.ofMillis(10));

        client.expect("DBSIZE > 1530");
        assertThat(scanFrom("0", _ -> client)).hasSize(1_530).doesNotHaveDuplicates();
    }

    @Test
    void aPageAndARandomKeyNeedAboutOneCursorAtEachOfTwoReplicas() {
        List<String> names = fill(1_500);
        long before = redis.cursors();
        assertThat(scanFrom("0", _ -> client)).hasSameSizeAs(names);
        assertThat(redis.cursors() - before).isLessThan(150 * 3);

        before = redis.cursors();
        Set<String> picked =
                Stream.generate(() -> client.call("RANDOMKEY")).limit(100).collect(Collectors.toSet());
        assertThat(redis.cursors() - before).isLessThan(100 * 8);
        assertThat(picked).hasSizeGreaterThan(70).isSubsetOf(names);
        client.expect("FLUSHDB > OK\nRANDOMKEY > null");
    }

    @Test
    void aCursorOfAnOlderReleaseGoesOnInTheOrderOfTheKeysAtAnyNode() {
        List<String> names = fill(60);
        long cursor = Element.hashOf(Bytes.utf8(names.get(9))) >>> 10;

        assertThat(scanFrom(String.valueOf(cursor), call -> redis.client(call, 2)))
                .isEqualTo(names.subList(10, 60));
    }

    @Test
    void aCursorThatNoNodeKnowsIsFoundByASearch() {
        List<String> names = fill(60);
        // Bookmarks belong to a prefix, so a scan without this pattern has none.
        String first = client.call("SCAN 0 MATCH k*");

        assertThat(scanFrom(first.substring(1, first.indexOf(',')), _ -> client))
                .isEqualTo(scanFrom("0", _ -> client).subList(10, names.size()));
    }

    @Test
    void aNodeOfAnOlderReleaseIsNotToldTheKeyOfAScanByPartition() {
        fill(30);
        String first = client.call("SCAN 0");
        long cursor = Long.parseLong(first.substring(1, first.indexOf(',')));

        var told = redis.bus(1).bookmarks().find(new PeerBookmarks.Cursor(2, Bytes.EMPTY, cursor));
        redis.pass(Duration.ofSeconds(1));

        assertThat(told).isCompletedWithValue(Optional.empty());
    }
}
