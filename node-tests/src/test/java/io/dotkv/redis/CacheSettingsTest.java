package io.dotkv.redis;

import static org.assertj.core.api.Assertions.assertThat;

import io.dotkv.kernel.testkit.Until;
import io.dotkv.launcher.RespClient;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("integration")
final class CacheSettingsTest {
    private static final int CACHE = 13;

    @AutoClose
    private final RespClient admin = RedisNodes.shared().client(0);

    @AutoClose
    private final RespClient listener = RedisNodes.shared().client(1);

    @Test
    void theSettingsBelongToTheSelectedDatabaseAndAnEvictionIsPublished() {
        admin.call("SELECT", CACHE);
        admin.call("SET", "entry", 12, "EX", 600);
        assertThat(admin.text("EVAL", "return redis.call('MEMORY', 'USAGE', 'entry')", 0))
                .isEqualTo("31");
        listener.call("SUBSCRIBE", "__keyspace@" + CACHE + "__:entry");
        try {
            assertThat(set("notify-keyspace-events", "Ke", "maxmemory", "2Mb", "maxmemory-policy", "volatile-ttl"))
                    .isEqualTo("OK");
            assertThat(admin.text("INFO", "memory"))
                    .contains("maxmemory:2097152", "maxmemory_policy:volatile-ttl")
                    .containsPattern("used_memory:\\d{1,5}\r");
            admin.call("SELECT", 0);
            assertThat(admin.text("CONFIG", "GET", "maxmemory-policy")).contains("noeviction");
            admin.call("SELECT", CACHE);

            set("maxmemory", "1");
            assertThat(String.valueOf(listener.read())).contains("evicted");
            assertThat(admin.call("GET", "entry")).isNull();
        } finally {
            set("notify-keyspace-events", "");
            set("maxmemory", "0");
            set("maxmemory-policy", "noeviction");
        }
    }

    @Test
    void malformedValuesAndTheStrictDatabaseAreRefused() {
        admin.call("SELECT", 1);
        assertThat(set("maxmemory", "-1")).endsWith("must be a memory value");
        assertThat(set("maxmemory", "9223372036854775808")).endsWith("must be a memory value");
        assertThat(set("maxmemory", "9223372036854775807")).doesNotContain("must be a memory value");
        assertThat(set("maxmemory-policy", "lru")).contains("must be one of", "allkeys-lru");
        assertThat(set("maxmemory-policy", "allkeys-lru")).contains("the strict database is never a cache");
        assertThat(set("maxmemory-policy", "noeviction")).isEqualTo("OK");
    }

    @Test
    void aFullDatabaseRefusesTransactionsAndScriptsBeforeTheyBegin() {
        try (RespClient writer = RedisNodes.shared().client(0)) {
            admin.call("SELECT", CACHE);
            writer.call("SELECT", CACHE);
            writer.call("MULTI");
            writer.call("HSET", "late", "f", "v");
            set("maxmemory", "1");
            Until.isTrue(
                    Duration.ofMinutes(1),
                    "the empty database is full",
                    () -> admin.text("EVAL", "#!lua\nreturn 1", 0).startsWith("-OOM"));

            assertThat(writer.text("EXEC")).startsWith("-EXECABORT").contains("OOM");
            for (String head : List.of("", "#!lua flags=allow-oom", "#!lua flags=no-writes")) {
                assertThat(writer.call("EVAL", head + "\nreturn 1", 0)).isEqualTo(1L);
            }
            writer.call("MULTI");
            assertThat(writer.text("HDEL", "late", "f")).isEqualTo("QUEUED");
            assertThat(writer.text("INCR", "late")).startsWith("-OOM");
            assertThat(writer.text("EXEC")).startsWith("-EXECABORT");
        } finally {
            set("maxmemory", "0");
        }
    }

    @Test
    void severalParametersAreSetAllOrNone() {
        admin.call("SELECT", 1);
        String before = admin.text("CONFIG", "GET", "slowlog-max-len", "notify-*", "maxmemory*");

        assertThat(set("slowlog-max-len", "7", "maxmemory", "much")).endsWith("must be a memory value");
        assertThat(set("slowlog-max-len", "7", "databases", "2")).endsWith("immutable config");
        assertThat(set("slowlog-max-len", "7", "nothing", "2")).startsWith("-ERR Unknown option");
        assertThat(set("slowlog-max-len", "7", "SLOWLOG-max-len", "8")).endsWith("duplicate parameter");
        assertThat(set("slowlog-max-len", "7", "maxmemory")).isEqualTo("-ERR syntax error");
        assertThat(set("slowlog-max-len", "7", "notify-keyspace-events", "Kl", "maxmemory", "1"))
                .contains("never a cache");

        assertThat(admin.text("CONFIG", "GET", "slowlog-max-len", "notify-*", "maxmemory*"))
                .isEqualTo(before)
                .contains("slowlog-max-len", "maxmemory-policy");
    }

    private String set(String... namesAndValues) {
        return admin.text(Stream.concat(Stream.of("CONFIG", "SET"), Stream.of(namesAndValues))
                .toArray());
    }
}
