package io.dotkv.redis;

import static org.assertj.core.api.Assertions.assertThat;

import io.dotkv.commands.Reply;
import io.dotkv.launcher.RespClient;
import java.util.Arrays;
import java.util.List;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Strings of more than 16 MiB, such as the Bloom filters of Redisson. */
@Tag("integration")
class LargeBitmapsTest {
    private static final int MIB = 1 << 20;
    private static final long LAST_BIT = (1L << 32) - 1;
    private static final long FAR_BIT = 8L * 18 * MIB + 1;
    private static final String KEY = "large bitmap";
    private static final String COPY = "large bitmap, copied";

    @AutoClose
    private final RespClient client = RedisNodes.shared().client(1);

    @AfterEach
    void delete() {
        client.call("DEL", KEY, COPY);
    }

    @Test
    void aBitmapHasAsManyBitsAsInRedis() {
        assertThat(client.call("SETBIT", KEY, LAST_BIT, 1)).isEqualTo(0L);
        client.call("SETBIT", KEY, FAR_BIT, 1);

        assertThat(client.call("GETBIT", KEY, LAST_BIT)).isEqualTo(1L);
        assertThat(client.call("GETBIT", KEY, LAST_BIT - 8L * 64 * MIB)).isEqualTo(0L);
        assertThat(client.call("BITCOUNT", KEY)).isEqualTo(2L);
        assertThat(client.call("BITPOS", KEY, 1)).isEqualTo(FAR_BIT);
        assertThat(client.call("EVAL", "return redis.call('bitpos', KEYS[1], 1, 20000000)", 1, KEY))
                .isEqualTo(LAST_BIT);
        assertThat(client.text("APPEND", KEY, "x")).contains("(536870912 bytes)");
    }

    @Test
    void whatNeedsTheWholeStringAtOnceIsRefusedAndChangesNothing() {
        client.call("SETBIT", KEY, LAST_BIT, 1);

        assertThat(client.text("GET", KEY)).contains("--memory-mib");
        assertThat(client.text("BITOP", "NOT", KEY, KEY)).contains("--memory-mib");
        assertThat(List.of("GETDEL", "INCR", "DUMP", "PFCOUNT"))
                .allSatisfy(verb -> assertThat(client.text(verb, KEY)).contains("GETRANGE"));
        assertThat(client.text("MOVE", KEY, 1)).contains("too long for the strict database");
        Stream<Object> scattered =
                LongStream.range(0, 20_000).boxed().flatMap(page -> Stream.of("SET", "u1", 8_192 * page, 1));
        assertThat(client.text(
                        Stream.concat(Stream.of("BITFIELD", KEY), scattered).toArray()))
                .contains("change less at once");
        assertThat(client.call("BITFIELD_RO", KEY, "GET", "u1", 0, "GET", "u1", LAST_BIT))
                .isEqualTo(List.of(0L, 1L));
    }

    @Test
    void copiesHaveAllPartsAndTheExpiry() {
        byte[] expected = new byte[20 * MIB + 1];
        client.call("SETBIT", COPY, LAST_BIT, 1);
        for (int at : new int[] {0, MIB - 1, MIB, 17 * MIB + 5}) {
            client.call("SETRANGE", KEY, at, "x");
            expected[at] = 'x';
        }
        client.call("SETBIT", KEY, 8L * 20 * MIB, 0);

        assertThat(client.call("BITOP", "OR", COPY, KEY)).isEqualTo((long) expected.length);
        client.call("EXPIREAT", COPY, 4_000_000_000L);
        client.call("SETBIT", KEY, FAR_BIT, 1);
        assertThat(client.call("COPY", COPY, KEY, "REPLACE")).isEqualTo(1L);
        assertThat(client.text("EVAL", "return redis.call('rename', KEYS[1], KEYS[2])", 2, KEY, COPY))
                .isEqualTo("OK");

        client.send("GET", COPY);
        assertThat(Arrays.mismatch(((Reply.Bulk) client.reply()).bytes().array(), expected))
                .isEqualTo(-1);
        assertThat(client.call("EXPIRETIME", COPY)).isEqualTo(4_000_000_000L);
        assertThat(client.call("EXISTS", KEY)).isEqualTo(0L);
    }
}
