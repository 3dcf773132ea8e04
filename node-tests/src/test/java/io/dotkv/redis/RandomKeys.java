package io.dotkv.redis;

import static org.assertj.core.api.Assertions.assertThat;

import io.dotkv.kernel.ports.RandomSource;
import io.dotkv.kernel.testkit.Soak;
import io.dotkv.launcher.RespClient;
import java.util.ArrayList;
import java.util.List;
import java.util.function.IntFunction;
import java.util.function.ObjIntConsumer;
import java.util.stream.IntStream;

/** Fills a database with a small and a large key of each type, with seeded contents, expiries and consumer groups. */
final class RandomKeys {

    /** What the names begin with. Each name is a tag, so its copy can have the same tag. */
    static final String PREFIX = "{copied/";

    /** From this size on, each element has its own row. The long form also needs several pages. */
    private static final int LARGE = Soak.size(140, 2_200);

    private static final int FIRST_ELEMENTS = 5;
    private static final long YEAR_2001_MILLIS = 1_000_000_000_000L;
    private static final long YEAR_2100_MILLIS = 4_102_444_800_000L;
    private static final long HOUR_MILLIS = 3_600_000;

    private final RespClient client;
    private final RandomSource random;
    private final List<String> names = new ArrayList<>();

    private RandomKeys(RespClient client, RandomSource random) {
        this.client = client;
        this.random = random;
    }

    /** Returns the names. */
    static List<String> fill(RespClient client, RandomSource random) {
        RandomKeys keys = new RandomKeys(client, random);
        keys.add("string", (key, size) -> keys.call("SET", key, keys.word(size * 100)));
        keys.add("counter", (key, size) -> keys.call("INCRBY", key, -size));
        keys.add("float", (key, size) -> keys.call("INCRBYFLOAT", key, size / 8.0));
        keys.add("hll", (key, size) -> keys.callWith("PFADD", key, size, at -> List.of(at)));
        keys.add("list", (key, size) -> keys.callWith("RPUSH", key, size, _ -> List.of(keys.word(4))));
        keys.add("set", (key, size) -> keys.callWith("SADD", key, size, _ -> List.of(keys.word(9))));
        keys.add("zset", (key, size) -> keys.callWith("ZADD", key, size, _ -> List.of(keys.score(), keys.word(9))));
        keys.add("hash", keys::fillHash);
        keys.add("expiring", keys::fillExpiringHash);
        keys.add("stream", keys::fillStream);
        keys.add("trimmed", (key, size) -> {
            keys.fillStream(key, size / 4);
            keys.call("XTRIM", key, "MAXLEN", random.nextInt(2));
        });
        return keys.names;
    }

    private void add(String type, ObjIntConsumer<String> fill) {
        for (int size : List.of(1 + random.nextInt(8), LARGE + random.nextInt(20))) {
            String key = PREFIX + type + size + "}";
            names.add(key);
            fill.accept(key, size);
            if (size >= LARGE || random.nextInt(2) == 0) {
                call("PEXPIREAT", key, timeAfter(YEAR_2100_MILLIS));
            }
        }
    }

    private void fillHash(String key, int size) {
        callWith("HSET", key, size, at -> List.of(at == 0 ? word(9) : "f" + at, word(9)));
        call("HINCRBY", key, "count", size);
        call("HINCRBYFLOAT", key, "float", 0.25);
    }

    private void fillExpiringHash(String key, int size) {
        fillHash(key, size);
        for (String field : List.of("count", "float", "f" + random.nextInt(size), "f" + random.nextInt(size))) {
            call("HPEXPIREAT", key, timeAfter(YEAR_2100_MILLIS), "FIELDS", 1, field);
        }
    }

    /** Some of these commands are refused, for example for a group that does not exist yet. */
    private void fillStream(String key, int size) {
        call("XGROUP", "CREATE", key, "g0", "$", "MKSTREAM");
        for (int last = 1; last <= size; last++) {
            client.call("XADD", key, last + oneOf("-*", "-7"), oneOf("a", "b"), word(5), "a", word(5));
            changeStream(key, last);
        }
        for (int round = 0; round < 8; round++) {
            changeStream(key, size);
        }
    }

    private void changeStream(String key, int last) {
        String group = oneOf("g0", "g0", "g1", "");
        String consumer = oneOf("ada", "bob", "");
        String id = Math.max(0, last - random.nextInt(8)) + oneOf("-0", "-7");
        switch (random.nextInt(24)) {
            case 0, 1, 2, 3, 4, 5 ->
                client.call("XREADGROUP", "GROUP", group, consumer, "COUNT", 4, "STREAMS", key, ">");
            case 6 -> client.call("XREADGROUP", "GROUP", group, consumer, "COUNT", 1, "NOACK", "STREAMS", key, ">");
            case 7 -> client.call("XREADGROUP", "GROUP", group, consumer, "COUNT", 2, "STREAMS", key, 0);
            case 8, 9, 10 -> client.call("XACK", key, group, id);
            case 11, 12 ->
                client.call(
                        "XCLAIM",
                        key,
                        group,
                        consumer,
                        0,
                        id,
                        "FORCE",
                        "TIME",
                        timeAfter(YEAR_2001_MILLIS),
                        "RETRYCOUNT",
                        random.nextInt(300));
            case 13 -> client.call("XCLAIM", key, group, consumer, 0, id, "LASTID", id);
            case 14 -> client.call("XAUTOCLAIM", key, group, consumer, 0, id, "COUNT", 2);
            case 15, 16 -> client.call("XGROUP", "CREATE", key, group, oneOf("$", "0", id));
            case 17 ->
                client.call("XGROUP", "SETID", key, group, oneOf("$", id), "ENTRIESREAD", random.nextInt(last + 1) - 1);
            case 18 -> client.call("XGROUP", oneOf("CREATECONSUMER", "DELCONSUMER"), key, group, oneOf("bob", "eve"));
            case 19, 20 -> client.call("XDEL", key, id);
            case 21 -> client.call("XTRIM", key, "MINID", last / 8);
            case 22 -> client.call("XSETID", key, last + "-9", "ENTRIESADDED", 2 * last, "MAXDELETEDID", id);
            default -> {}
        }
    }

    /** Two such times are equal or hours apart. */
    private long timeAfter(long millis) {
        return millis + random.nextInt(1_000) * HOUR_MILLIS + 123;
    }

    private String score() {
        return oneOf("inf", "-inf", "0.1", "-1e-300", "7", "" + Double.longBitsToDouble(random.nextLong() >>> 2));
    }

    /** A number, which servers pack, or any bytes. */
    private Object word(int mostBytes) {
        if (mostBytes < 100 && random.nextInt(3) == 0) {
            return random.nextLong() >> random.nextInt(Long.SIZE);
        }
        byte[] bytes = new byte[random.nextInt(mostBytes + 1)];
        IntStream.range(0, bytes.length).forEach(at -> bytes[at] = (byte) random.nextInt(256));
        return bytes;
    }

    private String oneOf(String... choices) {
        return choices[random.nextInt(choices.length)];
    }

    /** The first elements come by themselves, and so stay in the row of the key when the others get their own rows. */
    private void callWith(String command, String key, int count, IntFunction<List<?>> wordsOfEach) {
        for (int from = 0; from < count; from = from == 0 ? FIRST_ELEMENTS : count) {
            List<Object> words = new ArrayList<>(List.of(command, key));
            IntStream.range(from, from == 0 ? Math.min(count, FIRST_ELEMENTS) : count)
                    .forEach(at -> words.addAll(wordsOfEach.apply(at)));
            call(words.toArray());
        }
    }

    private void call(Object... words) {
        assertThat(client.text(words)).doesNotMatch("-[A-Z].*");
    }
}
