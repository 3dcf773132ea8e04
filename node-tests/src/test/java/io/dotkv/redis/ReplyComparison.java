package io.dotkv.redis;

import io.dotkv.commands.Doubles;
import io.dotkv.commands.Reply;
import io.dotkv.commands.testkit.RandomCommands;
import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.types.HyperLogLog;
import io.dotkv.launcher.RespClient;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.stream.IntStream;

/**
 * Gives the same commands to Valkey and to a subject, and notes where the replies differ. What Redis leaves open is
 * evened out: the order of sets and hashes, the pages of a scan, random choices, the time that passes between the two,
 * and which of several texts stands for a score of 16 digits or more.
 */
final class ReplyComparison {

    private static final int MOST_DIFFERENCES = 25;
    private static final long YEAR_2100_SECONDS = 4_102_444_800L;
    private static final long HOUR_SECONDS = 3_600;
    private static final String SCRATCH = "scratch";

    private final RespClient valkey;
    private final Function<List<String>, Reply> subject;
    private final boolean hasExactTimes;
    private final List<String> differences = new ArrayList<>();

    /** @param hasExactTimes whether the subject keeps a fixed time of expiry to the millisecond */
    ReplyComparison(RespClient valkey, boolean hasExactTimes, Function<List<String>, Reply> subject) {
        this.hasExactTimes = hasExactTimes;
        this.valkey = valkey;
        this.subject = subject;
    }

    static Reply ask(RespClient client, List<String> words) {
        client.send(words.toArray());
        return client.reply();
    }

    /** Compares so many commands, and then all that the keys hold. After a difference both begin again with no keys. */
    List<String> differences(RandomCommands commands, int count) {
        for (int done = 0; done < count && differences.size() < MOST_DIFFERENCES; done++) {
            if (!compare(commands.next())) {
                delete(commands.keys());
            }
        }
        for (String key : commands.keys()) {
            for (String read : List.of("get", "hgetall", "smembers", "pexpiretime")) {
                compare(List.of(read, key));
            }
            compare(List.of("lrange", key, "0", "-1"));
            compare(List.of("zrange", key, "0", "-1", "withscores"));
        }
        delete(commands.keys());
        return differences;
    }

    private void delete(List<String> keys) {
        keys.forEach(key -> compare(List.of("del", key)));
    }

    private Reply reference(List<String> words) {
        return ask(valkey, words);
    }

    private boolean compare(List<String> words) {
        String verb = words.getFirst();
        if (isUndefined(words)) {
            return true;
        }
        Reply actual = verb.endsWith("scan") ? wholeScan(subject, words) : subject.apply(words);
        Reply expected = switch (verb) {
            case "sscan", "hscan", "zscan" -> wholeScan(this::reference, words);
            case "spop", "srandmember", "hrandfield", "zrandmember" -> sameChoice(words, actual);
            case "ttl", "expiretime", "httl", "hexpiretime" -> sameTime(reference(words), actual, 1);
            case "pttl", "pexpiretime", "hpttl", "hpexpiretime" -> sameTime(reference(words), actual, 1_000);
            default -> reference(words);
        };
        String wanted = textOf(verb, StreamFigures.evened(verb, expected));
        String got = textOf(verb, StreamFigures.evened(verb, actual));
        if (!wanted.equals(got)) {
            differences.add("\n" + cut(words.toString()) + "\n  Valkey " + cut(wanted) + "\n  DotKV  " + cut(got));
        }
        return wanted.equals(got);
    }

    /** What Valkey makes of a negative offset, and of an extreme index, is not what it documents. */
    private static boolean isUndefined(List<String> words) {
        return words.getFirst().matches("lset|lindex")
                ? words.contains(Long.toString(Long.MIN_VALUE)) || words.contains(Long.toString(Long.MAX_VALUE))
                : words.getFirst().contains("range") && String.join(" ", words).contains(" limit -");
    }

    private static String cut(String text) {
        return text.length() <= 300 ? text : text.substring(0, 200) + " … " + text.substring(text.length() - 100);
    }

    /** A time that was counted from now may differ by how long the test takes. */
    private Reply sameTime(Reply expected, Reply actual, long perSecond) {
        List<Reply> times = itemsOf(expected);
        if (!times.isEmpty() && times.size() == itemsOf(actual).size()) {
            return Reply.array(IntStream.range(0, times.size())
                    .mapToObj(at -> sameTime(times.get(at), itemsOf(actual).get(at), perSecond))
                    .toList());
        }
        if (expected instanceof Reply.Int(long wanted)
                && actual instanceof Reply.Int(long got)
                && wanted > 0
                && got > 0) {
            boolean isFixed = wanted / perSecond >= YEAR_2100_SECONDS && wanted / perSecond < 2 * YEAR_2100_SECONDS;
            return !(isFixed && hasExactTimes) && Math.abs(wanted - got) < HOUR_SECONDS * perSecond ? actual : expected;
        }
        return expected;
    }

    /** All pages as one sorted array without repetitions. */
    private static Reply wholeScan(Function<List<String>, Reply> server, List<String> words) {
        boolean hasValues =
                !words.getFirst().equals("sscan") && !words.contains("novalues") && !words.contains("noscores");
        List<String> next = new ArrayList<>(words);
        if (words.size() > 2 && words.get(2).matches("[ +-]?\\d+")) {
            next.set(2, "0");
        }
        TreeSet<String> found = new TreeSet<>();
        do {
            Reply reply = server.apply(next);
            if (!(reply instanceof Reply.Items page)) {
                return reply;
            }
            found.addAll(grouped(words.getFirst(), itemsOf(page.items().get(1)), hasValues ? 2 : 1));
            next.set(2, plain(page.items().getFirst()));
        } while (!next.get(2).equals("0"));
        return Reply.array(found.stream().map(Reply::text).toList());
    }

    /** The subject's reply if Valkey could have given it, and otherwise the one that Valkey gave. */
    private Reply sameChoice(List<String> words, Reply actual) {
        if (words.size() < 2) {
            return reference(words);
        }
        String verb = words.getFirst();
        String key = words.get(1);
        List<String> onCopy = new ArrayList<>(words);
        onCopy.set(1, SCRATCH);
        valkey.call("del", SCRATCH);
        valkey.call("copy", key, SCRATCH);
        Reply expected = reference(onCopy);
        if (!shapeOf(expected).equals(shapeOf(actual))) {
            return expected;
        }
        List<Reply> chosen = leavesOf(actual);
        int step = words.size() == 4 ? 2 : 1;
        boolean mayRepeat = words.size() > 2 && words.get(2).startsWith("-");
        boolean isPossible =
                mayRepeat || Set.copyOf(grouped(verb, chosen, step)).size() == chosen.size() / step;
        for (int at = 0; at < chosen.size(); at += step) {
            String test = switch (verb) {
                case "spop" -> "srem";
                case "srandmember" -> "sismember";
                default -> verb.equals("hrandfield") ? "hget" : "zscore";
            };
            Reply held = reference(List.of(test, key, plain(chosen.get(at))));
            isPossible &= step == 2
                    ? textOf(test, held).equals(textOf(test, chosen.get(at + 1)))
                    : !held.equals(Reply.NIL) && !held.equals(Reply.of(0));
        }
        return isPossible ? actual : expected;
    }

    private static String shapeOf(Reply reply) {
        return switch (reply) {
            case Reply.Items items ->
                items.shape()
                        + items.items().stream()
                                .map(ReplyComparison::shapeOf)
                                .toList()
                                .toString();
            case Reply.Bulk _, Reply.Real _ -> reply.getClass().getSimpleName();
            case Reply.Status _, Reply.Failed _, Reply.Int _, Reply.Nil _ -> reply.toString();
        };
    }

    private static List<Reply> leavesOf(Reply reply) {
        return reply instanceof Reply.Bulk || reply instanceof Reply.Real
                ? List.of(reply)
                : itemsOf(reply).stream()
                        .flatMap(item -> leavesOf(item).stream())
                        .toList();
    }

    private static List<Reply> itemsOf(Reply reply) {
        return reply instanceof Reply.Items items ? items.items() : List.of();
    }

    private static String plain(Reply reply) {
        return reply instanceof Reply.Bulk(Bytes bytes)
                ? new String(bytes.array(), StandardCharsets.UTF_8)
                : reply.toString();
    }

    private static List<String> grouped(String verb, List<Reply> items, int size) {
        List<String> texts = items.stream().map(item -> textOf(verb, item)).toList();
        return IntStream.range(0, Math.ceilDiv(texts.size(), size))
                .mapToObj(group ->
                        String.join("=", texts.subList(group * size, Math.min(texts.size(), (group + 1) * size))))
                .toList();
    }

    private static String textOf(String verb, Reply reply) {
        return switch (reply) {
            case Reply.Items(Reply.Shape shape, List<Reply> items) -> {
                List<String> texts = grouped(verb, items, verb.equals("hgetall") ? 2 : 1);
                boolean isUnordered = verb.matches("hgetall|hkeys|hvals|smembers|sinter|sunion|sdiff");
                yield shape + (isUnordered ? texts.stream().sorted().toList() : texts).toString();
            }
            case Reply.Bulk(Bytes bytes) -> {
                String text = new String(bytes.array(), StandardCharsets.ISO_8859_1);
                // Only Valkey caches the count in a HyperLogLog.
                HyperLogLog registers = HyperLogLog.decode(bytes);
                if (registers != null) {
                    yield HexFormat.of().formatHex(registers.encode().array());
                }
                boolean isScore = verb.matches("z.*|geo.*") && text.matches("-0|-?[\\d.]{16,}(e.*)?");
                yield '"' + (isScore ? Doubles.format(Double.parseDouble(text) + 0.0) : text) + '"';
            }
            case Reply.Real(double value) -> "," + (value + 0.0);
            // The error of a string that is too long names the limit, which is another.
            case Reply.Failed(String text, var _) -> "-" + text.replaceFirst("(?<=allowed size) \\(.*", "");
            case Reply.Status _, Reply.Int _, Reply.Nil _ -> reply.toString();
        };
    }
}
