package io.dotkv.redis;

import static org.assertj.core.api.Assertions.assertThat;

import io.dotkv.launcher.RespClient;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Notifications are switched on at one node, heard at the second, and caused at the third. */
@Tag("integration")
final class KeyspaceEventsTest {

    @AutoClose
    private final RespClient admin = RedisNodes.shared().client(0);

    @AutoClose
    private final RespClient listener = RedisNodes.shared().client(1);

    @AutoClose
    private final RespClient writer = RedisNodes.shared().client(2);

    @AfterEach
    void switchOff() {
        choose("");
    }

    private void choose(String letters) {
        assertThat(admin.call("CONFIG", "SET", "notify-keyspace-events", letters))
                .isEqualTo("OK");
    }

    /**
     * Runs commands, and returns the channels and messages that they cause. The listener must hear the channel that
     * ends them.
     */
    private List<String> eventsOf(String end, String... commands) {
        for (String command : commands) {
            assertThat(writer.text((Object[]) command.split(" ", -1)))
                    .as(command)
                    .doesNotStartWith("-");
        }
        writer.call("PUBLISH", end, "end");
        return Stream.generate(this::next)
                .takeWhile(event -> !event.endsWith(" end"))
                .toList();
    }

    private String next() {
        List<?> message = (List<?>) Objects.requireNonNull(listener.read());
        return String.valueOf(message.get(message.size() - 2)).replaceFirst(".*[}:]", "") + " " + message.getLast();
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1})
    void commandsCauseTheEventsOfValkey(int database) {
        choose("KA");
        String channels = "__keyspace@" + database + "__:{ev}";
        listener.call("PSUBSCRIBE", channels + "*");
        writer.call("SELECT", database);
        assertThat(eventsOf(
                        channels,
                        "SET {ev}a 1 EX 100",
                        "SET {ev}a 2 NX",
                        "DECR {ev}a",
                        "RENAME {ev}a {ev}b",
                        "DEL {ev}a {ev}b",
                        "RPUSH {ev}l x",
                        "LMOVE {ev}l {ev}m LEFT LEFT",
                        "SADD {ev}s x",
                        "SADD {ev}s x",
                        "SUNIONSTORE {ev}t {ev}s",
                        "MULTI",
                        "HMSET {ev}h f 1",
                        "HSETEX {ev}h EX 100 FIELDS 1 f 2",
                        "HPERSIST {ev}h FIELDS 1 f",
                        "HEXPIRE {ev}h 0 FIELDS 1 f",
                        "ZADD {ev}z INCR 1 x",
                        "EXEC"))
                .containsExactly(
                        "a set",
                        "a expire",
                        "a incrby",
                        "b rename_to",
                        "a rename_from",
                        "b del",
                        "l rpush",
                        "m lpush",
                        "l lpop",
                        "l del",
                        "s sadd",
                        "t sunionstore",
                        "h hset",
                        "h hset",
                        "h hexpire",
                        "h hpersist",
                        "h hexpired",
                        "h del",
                        "z zincr");
    }

    @Test
    void onlyTheChosenClassesArePublished() {
        listener.call("PSUBSCRIBE", "__key*__:class*", "__keyevent@0__:hset");
        listener.read();
        String end = "__keyevent@0__:hset";
        assertThat(eventsOf(end, "HSET class-h f 1")).isEmpty();
        choose("Eh");
        assertThat(writer.call("CONFIG", "GET", "notify-keyspace-events"))
                .isEqualTo(List.of("notify-keyspace-events", "hE"));
        assertThat(eventsOf(end, "SET class-s 1", "HSET class-h f 2")).containsExactly("hset class-h");
    }

    @Test
    void keysOfBothDatabasesExpireOnce() {
        choose("Kx");
        listener.call("PSUBSCRIBE", "__keyspace@?__:ttl-*");
        List<String> expected = new ArrayList<>();
        for (int database = 0; database < 2; database++) {
            writer.call("SELECT", database);
            writer.call("SET", "ttl-string" + database, "v", "PX", 20);
            writer.call("HSET", "ttl-hash" + database, "f", "v");
            writer.call("PEXPIRE", "ttl-hash" + database, 20);
            expected.addAll(List.of("ttl-string" + database + " expired", "ttl-hash" + database + " expired"));
        }
        assertThat(Stream.generate(this::next).limit(4)).containsExactlyInAnyOrderElementsOf(expected);

        // A second event of one of them would come before, or with, that of a key which expires later.
        writer.call("SELECT", 0);
        writer.call("SET", "ttl-last", "v", "PX", 1);
        assertThat(next()).isEqualTo("ttl-last expired");
        writer.call("HSETEX", "ttl-fields", "PX", 200, "FIELDS", 2, "a", 1, "b", 2);
        assertThat(next()).isEqualTo("ttl-fields hexpired");
    }

    @Test
    void fieldsOfAStrictHashExpireAndTheLastOneTakesTheKey() {
        choose("Kxg");
        listener.call("SUBSCRIBE", "__keyspace@1__:ttl-strict");
        writer.call("SELECT", 1);
        writer.call("HSET", "ttl-strict", "lasting", 1);
        writer.call("HSETEX", "ttl-strict", "PX", 200, "FIELDS", 2, "a", 1, "b", 2);
        assertThat(next()).isEqualTo("ttl-strict hexpired");

        writer.call("HPEXPIRE", "ttl-strict", 200, "FIELDS", 1, "lasting");
        assertThat(Stream.generate(this::next).limit(2)).containsExactly("ttl-strict hexpired", "ttl-strict del");
    }
}
