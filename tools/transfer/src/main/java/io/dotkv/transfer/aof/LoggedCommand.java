package io.dotkv.transfer.aof;

import com.google.common.collect.ImmutableList;
import com.google.common.collect.Lists;
import io.dotkv.commands.Argument;
import io.dotkv.commands.CommandException;
import io.dotkv.kernel.Bytes;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/**
 * A command in an append-only file.
 *
 * @param name the first word, in lower case
 * @param isWhole false if a word was too long for any node, and was replaced by an empty one
 */
public record LoggedCommand(int database, String name, List<Bytes> words, boolean isWhole) implements ReplayStep {

    /** They change no key, or only what DotKV does not keep. */
    private static final Set<String> WITHOUT_EFFECT =
            Set.of("ping", "echo", "publish", "spublish", "script", "pfcount", "xcfgset", "xidmprecord");

    /** @throws CommandException if there is no such word */
    Bytes word(int index) {
        CommandException.unless(index >= 0 && index < words.size(), "ERR wrong number of arguments");
        return words.get(index);
    }

    String option(int index) {
        return Argument.option(word(index));
    }

    /** The words from this index on. */
    List<Bytes> from(int index) {
        return words.subList(Math.min(index, words.size()), words.size());
    }

    /** A word that counts further words, or is the number of a database. */
    int number(int index) {
        return Math.clamp(Argument.count(word(index)), 0, Integer.MAX_VALUE - 8);
    }

    /** A command that treats each of several keys by itself as one command for each. Any other as it is. */
    List<LoggedCommand> split() {
        return switch (name) {
            case "del", "unlink" ->
                from(1).stream().map(key -> as("del", List.of(key), List.of())).toList();
            case "mset", "msetnx" -> sets(from(1), List.of());
            case "msetex" -> {
                // A condition has held, or the command would not be in the log.
                int end = (int) Math.min(words.size(), 2 + 2L * number(1));
                yield sets(
                        words.subList(2, end),
                        from(end).stream()
                                .filter(word -> !Argument.option(word).matches("nx|xx"))
                                .toList());
            }
            default -> WITHOUT_EFFECT.contains(name) ? List.of() : List.of(this);
        };
    }

    private List<LoggedCommand> sets(List<Bytes> pairs, List<Bytes> options) {
        return Lists.partition(pairs, 2).stream()
                .map(pair -> as("set", pair, options))
                .toList();
    }

    private LoggedCommand as(String other, List<Bytes> arguments, List<Bytes> options) {
        return new LoggedCommand(
                database,
                other,
                ImmutableList.<Bytes>builder()
                        .add(Bytes.utf8(other))
                        .addAll(arguments)
                        .addAll(options)
                        .build(),
                isWhole);
    }

    /** The keys that it changes. Of a command that DotKV does not know, that is taken to be the first argument. */
    List<Bytes> targets() {
        return switch (name) {
            case "flushall", "flushdb", "swapdb", "function" -> List.of();
            case "rename", "renamenx", "smove", "lmove", "rpoplpush", "blmove", "brpoplpush" ->
                List.of(word(1), word(2));
            case "copy", "bitop", "xgroup" -> List.of(word(2));
            case "sort", "georadius", "georadiusbymember" ->
                storeOptions().stream().map(at -> word(at + 1)).toList();
            case "eval", "evalsha", "fcall" -> counted(2);
            default -> List.of(word(1));
        };
    }

    /** Whether it changes keys that it does not name. */
    boolean changesDatabases() {
        return name.equals("flushall") || name.equals("flushdb") || name.equals("swapdb");
    }

    /** The further keys that it reads. */
    List<Bytes> sources() {
        return switch (name) {
            case "copy", "georadius", "georadiusbymember" -> List.of(word(1));
            case "zrangestore", "geosearchstore" -> List.of(word(2));
            case "sinterstore", "sunionstore", "sdiffstore", "pfmerge" -> from(2);
            case "zinterstore", "zunionstore", "zdiffstore" -> counted(2);
            case "bitop" -> from(3);
            default -> List.of();
        };
    }

    private List<Bytes> counted(int index) {
        return from(index + 1).stream().limit(number(index)).toList();
    }

    /** The indexes of the words {@code STORE} and {@code STOREDIST}. */
    List<Integer> storeOptions() {
        List<Integer> found = new ArrayList<>();
        for (int at = name.equals("sort") ? 2 : 5; at < words.size() - 1; at++) {
            if (option(at).matches("store(dist)?")) {
                found.add(at++);
            }
        }
        return found;
    }
}
