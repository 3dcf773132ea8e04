package io.dotkv.redis;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.Lists;
import io.dotkv.commands.Reply;
import io.dotkv.kernel.Bytes;
import io.dotkv.launcher.RespClient;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;

/** All that a client of RESP3 can find out about a key. Observing a stream reads its groups to the end. */
final class ObservedKey {

    private static final long YEAR_2001_MILLIS = 1_000_000_000_000L;

    private final RespClient client;
    private final String key;

    /** The strings and numbers of the replies, in which each time is a mark. */
    private final List<String> words = new ArrayList<>();

    private final List<Long> times = new ArrayList<>();

    ObservedKey(RespClient client, String key) {
        this.client = client;
        this.key = key;
        note(ask("PEXPIRETIME", key));
        String type = client.text("TYPE", key);
        words.add(type);
        switch (type) {
            case "string" -> note(ask("GET", key));
            case "list" -> note(ask("LRANGE", key, 0, -1));
            case "set" -> sorted(ask("SMEMBERS", key), 1).forEach(member -> note(member.getFirst()));
            case "zset" -> note(ask("ZRANGE", key, 0, -1, "WITHSCORES"));
            case "hash" -> observeHash();
            case "stream" -> observeStream();
            default -> throw new AssertionError(key + " has the type " + type);
        }
    }

    /** @param driftMillis how far a time may have moved */
    void assertIsCopyOf(ObservedKey original, String way, long driftMillis) {
        int first = Arrays.mismatch(words.toArray(), original.words.toArray());
        assertThat(around(first)).as("%s after %s, at word %d", key, way, first).isEqualTo(original.around(first));
        for (int at = 0; at < times.size(); at++) {
            assertThat(times.get(at))
                    .as("time %d of %s after %s", at, key, way)
                    .isBetween(original.times.get(at) - driftMillis, original.times.get(at) + driftMillis);
        }
    }

    /** The words near a difference; none for -1. */
    private List<String> around(int at) {
        return at < 0 ? List.of() : words.subList(Math.max(0, at - 8), Math.min(words.size(), at + 4));
    }

    private void observeHash() {
        List<List<Reply>> fields = sorted(ask("HGETALL", key), 2);
        List<Object> expiries = new ArrayList<>(List.of("HPEXPIRETIME", key, "FIELDS", fields.size()));
        for (List<Reply> field : fields) {
            field.forEach(this::note);
            expiries.add(((Reply.Bulk) field.getFirst()).bytes());
        }
        note(ask(expiries.toArray()));
    }

    /** The second reply of {@code XINFO GROUPS} shows that the counts go on alike. */
    private void observeStream() {
        Lists.partition(itemsOf(ask("XINFO", "STREAM", key, "FULL", "COUNT", 0)), 2).stream()
                .filter(field -> !textOf(field.getFirst()).startsWith("radix-tree"))
                .forEach(field -> field.forEach(this::note));
        Reply groups = ask("XINFO", "GROUPS", key);
        note(groups);
        for (Reply group : itemsOf(groups)) {
            String name = textOf(itemsOf(group).get(1));
            note(ask("XPENDING", key, name));
            itemsOf(ask("XREADGROUP", "GROUP", name, "observer", "NOACK", "STREAMS", key, ">")).stream()
                    .skip(1)
                    .forEach(this::note);
        }
        note(ask("XINFO", "GROUPS", key));
    }

    private Reply ask(Object... command) {
        client.send(command);
        Reply reply = client.reply();
        assertThat(reply).isNotInstanceOf(Reply.Failed.class);
        return reply;
    }

    private void note(Reply reply) {
        if (reply instanceof Reply.Items items) {
            words.add("[");
            items.items().forEach(this::note);
            words.add("]");
        } else if (reply instanceof Reply.Int(long millis) && millis >= YEAR_2001_MILLIS) {
            words.add("a time");
            times.add(millis);
        } else {
            words.add(textOf(reply));
        }
    }

    private static List<List<Reply>> sorted(Reply reply, int itemsOfEach) {
        return Lists.partition(itemsOf(reply), itemsOfEach).stream()
                .sorted(Comparator.comparing(items -> textOf(items.getFirst())))
                .toList();
    }

    private static List<Reply> itemsOf(Reply reply) {
        return reply instanceof Reply.Items items ? items.items() : List.of();
    }

    private static String textOf(Reply reply) {
        return reply instanceof Reply.Bulk(Bytes bytes)
                ? new String(bytes.array(), StandardCharsets.ISO_8859_1)
                : reply.toString();
    }
}
