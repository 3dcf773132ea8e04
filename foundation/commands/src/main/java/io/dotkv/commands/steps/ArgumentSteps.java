package io.dotkv.commands.steps;

import io.dotkv.commands.Allowance;
import io.dotkv.commands.Argument;
import io.dotkv.commands.Command;
import io.dotkv.commands.Reply;
import io.dotkv.commands.verbs.Verbs;
import io.dotkv.kernel.Bytes;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The steps of a command that names its elements, such as {@code HSET}. Each step is the same command for some of the
 * elements.
 */
final class ArgumentSteps extends Steps {

    private static final long STEP_BYTES = 1 << 20;

    /**
     * The options of {@code ZADD} and {@code GEOADD}. {@code INCR} is left out, because it allows only one element, so
     * a long command with it is malformed.
     */
    private static final Set<String> OPTIONS_OF_ADD = Set.of("nx", "xx", "gt", "lt", "ch");

    /** The commands whose reply is that of the last step. All others sum up counts, or list items. */
    private static final Set<String> REPLY_LAST = Set.of("lpush", "rpush", "lpushx", "rpushx", "hmset", "hsetex");

    /**
     * Where the elements stand among the arguments.
     *
     * @param first the index of the first element's first word
     * @param width the words of each element
     * @param isCounted whether the word before the first element is the number of elements
     */
    private record Layout(int first, int width, boolean isCounted) {}

    private final List<Bytes> words;
    private final Layout layout;

    /** The index of the first argument that no finished step has covered. */
    private int from;

    private ArgumentSteps(Command command, Layout layout) {
        super(command);
        this.words = command.arguments();
        this.layout = layout;
        this.from = layout.first;
    }

    /** Null if the command does not name its elements, or if its arguments do not divide into whole elements. */
    public static @Nullable ArgumentSteps of(Command command) {
        List<Bytes> words = command.arguments();
        Layout layout = layoutOf(command.verb().name(), words);
        if (layout == null || layout.first >= words.size() || (words.size() - layout.first) % layout.width != 0) {
            return null;
        }
        ArgumentSteps steps = new ArgumentSteps(command, layout);
        boolean isCountRight = !layout.isCounted
                || Argument.asInteger(words.get(layout.first - 1)).equals(OptionalLong.of(steps.elements()));
        return isCountRight ? steps : null;
    }

    static boolean isLongWrite(Command command) {
        ArgumentSteps steps = command.verb().writes() ? of(command) : null;
        return steps != null && steps.elements() > (steps.namesIds() ? Allowance.MAX_IDS : Allowance.MAX_WRITTEN);
    }

    private static @Nullable Layout layoutOf(String verb, List<Bytes> words) {
        return switch (verb) {
            case "sadd", "srem", "hdel", "zrem", "xdel", "lpush", "rpush", "lpushx", "rpushx" ->
                new Layout(0, 1, false);
            case "hmget", "smismember", "zmscore", "geopos", "geohash" -> new Layout(0, 1, false);
            case "xack" -> new Layout(1, 1, false);
            case "xdelex" -> new Layout(optionsBefore("ids", words).size() + 2, 1, true);
            case "xackdel" ->
                new Layout(optionsBefore("ids", words.subList(1, words.size())).size() + 3, 1, true);
            case "hset", "hmset" -> new Layout(0, 2, false);
            case "zadd" -> new Layout(optionsOfAdd(words), 2, false);
            case "geoadd" -> new Layout(optionsOfAdd(words), 3, false);
            case "hexpire", "hpexpire", "hexpireat", "hpexpireat", "hpersist", "hgetex", "hgetdel" ->
                new Layout(optionsBefore("fields", words).size() + 2, 1, true);
            case "httl", "hpttl", "hexpiretime", "hpexpiretime" -> new Layout(2, 1, true);
            case "hsetex" ->
                ConditionalFieldSteps.hasCondition(words)
                        ? null
                        : new Layout(optionsBefore("fields", words).size() + 2, 2, true);
            default -> null;
        };
    }

    private static int optionsOfAdd(List<Bytes> words) {
        return (int) words.stream()
                .map(Argument::option)
                .takeWhile(OPTIONS_OF_ADD::contains)
                .count();
    }

    static List<String> optionsBefore(String keyword, List<Bytes> words) {
        return words.stream()
                .map(Argument::option)
                .takeWhile(word -> !word.equals(keyword))
                .toList();
    }

    private boolean namesIds() {
        return isVerb("xdel") || isVerb("xack") || isVerb("xdelex") || isVerb("xackdel");
    }

    private int elements() {
        return (words.size() - layout.first) / layout.width;
    }

    @Override
    public List<Command> trials() {
        List<Command> all = new ArrayList<>();
        for (int at = layout.first; command.verb().writes() && at < words.size(); at = endOfStep(at)) {
            // A trial checks the arguments by running them on an absent key. XDEL and XACK do not parse their ids
            // there, so the internal verb .xnews, which does parse them, is tried instead.
            all.add(namesIds() ? step(Verbs.XNEWS, List.of(), words.subList(at, endOfStep(at))) : stepAt(at));
        }
        return all;
    }

    @Override
    public Command next() {
        return stepAt(from);
    }

    private Command stepAt(int start) {
        int end = endOfStep(start);
        List<Bytes> head = new ArrayList<>(words.subList(0, layout.first));
        if (layout.isCounted) {
            head.set(layout.first - 1, Argument.of((end - start) / layout.width));
        }
        return step(command.verb(), head, words.subList(start, end));
    }

    private int endOfStep(int start) {
        int end = start;
        long bytes = 0;
        for (int count = 0; count < size && bytes < STEP_BYTES && end < words.size(); count++) {
            for (int word = 0; word < layout.width; word++) {
                bytes += words.get(end++).length();
            }
        }
        return end;
    }

    @Override
    void advance(Reply ofStep) {
        from = endOfStep(from);
        boolean isLast = from == words.size();
        if (ofStep instanceof Reply.Items) {
            collectAll(ofStep);
            if (isLast) {
                endWithItems();
            }
            return;
        }
        boolean repliesLast = REPLY_LAST.contains(command.verb().name());
        total += repliesLast ? 0 : numberOf(ofStep);
        if (isLast) {
            end(repliesLast ? ofStep : Reply.of(total));
        }
    }
}
