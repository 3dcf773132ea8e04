package io.dotkv.transfer.aof;

import com.google.common.collect.Iterables;
import com.google.common.math.LongMath;
import io.dotkv.commands.Allowance;
import io.dotkv.commands.Argument;
import io.dotkv.commands.CommandException;
import io.dotkv.commands.Reply;
import io.dotkv.commands.Verb;
import io.dotkv.commands.rdb.DumpedValue;
import io.dotkv.commands.rdb.ValueBudget;
import io.dotkv.commands.verbs.Verbs;
import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.collections.Element;
import io.dotkv.kernel.collections.Kind;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.ThreadLocalRandom;

/**
 * The databases of a Redis server, in memory, on which the commands of its log (append-only file) are replayed. A
 * command that cannot be replayed marks its keys as {@linkplain LoggedKey#loss lost}. Keys that later commands compute
 * from lost keys are lost too. One thread.
 */
final class LoggedKeys {

    /**
     * Limits the buffers for a payload of {@code RESTORE}, so that a damaged length cannot ask for much more memory
     * than the longest string has.
     */
    static final ValueBudget PAYLOAD_BUDGET = new ValueBudget() {
        @Override
        public Element keep(Element element) {
            return element;
        }

        @Override
        public void buffer(long bytes) {
            CommandException.unless(bytes >= 0 && bytes <= 2L * Allowance.MAX_BYTES, "ERR a string is too long");
        }

        @Override
        public void checkCount(long items) {}
    };

    private static final Set<String> WITH_TIME_TO_LIVE =
            Set.of("expire", "pexpire", "setex", "psetex", "hexpire", "hpexpire");

    private final SortedMap<Integer, Map<Bytes, LoggedKey>> databases = new TreeMap<>();

    SortedMap<Integer, Map<Bytes, LoggedKey>> databases() {
        return databases;
    }

    Map<Bytes, LoggedKey> in(int database) {
        return databases.computeIfAbsent(database, _ -> new HashMap<>());
    }

    private LoggedKey key(int database, Bytes name) {
        return in(database).computeIfAbsent(name, _ -> new LoggedKey());
    }

    /**
     * @param command a command of the log, after {@link LoggedCommand#split} has turned {@code DEL}, {@code MSET} and
     *     their variants into one {@code DEL} or {@code SET} for each key
     */
    void run(LoggedCommand command) {
        List<Bytes> targets = command.targets();
        List<Bytes> sources = command.sources();
        try {
            CommandException.unless(command.isWhole(), "ERR a value is longer than any node takes");
            if (!moveKeys(command)) {
                change(command, keys(command, targets), keys(command, sources));
            }
        } catch (CommandException failure) {
            String why = "the log changes it with " + command.name().toUpperCase(Locale.ROOT)
                    + ", which cannot be replayed (" + failure.getMessage() + ")";
            int database = command.name().equals("copy") ? databaseOfCopy(command) : command.database();
            targets.forEach(name -> key(database, name).lose(why));
        }
        for (Bytes name : Iterables.concat(targets, sources)) {
            in(command.database()).computeIfPresent(name, (_, key) -> key.isAbsent() ? null : key);
        }
    }

    private List<LoggedKey> keys(LoggedCommand command, List<Bytes> names) {
        return names.stream().map(name -> key(command.database(), name)).toList();
    }

    /**
     * Runs a command that does not look into the values of keys, and returns false for any other command. A condition,
     * as that of {@code RENAMENX}, is not checked: it has held, or the command would not be in the log.
     */
    private boolean moveKeys(LoggedCommand command) {
        Map<Bytes, LoggedKey> here = in(command.database());
        switch (command.name()) {
            case "function" -> {}
            case "flushall" -> databases.clear();
            case "flushdb" -> here.clear();
            case "del" -> here.remove(command.word(1));
            case "rename", "renamenx" -> move(here, command.word(1), here, command.word(2));
            case "move" -> move(here, command.word(1), in(command.number(2)), command.word(1));
            case "restore", "restore-asking" -> here.put(command.word(1), restored(command));
            case "swapdb" -> {
                Map<Bytes, LoggedKey> one = in(command.number(1));
                databases.put(command.number(1), in(command.number(2)));
                databases.put(command.number(2), one);
            }
            default -> {
                return false;
            }
        }
        return true;
    }

    private static void move(Map<Bytes, LoggedKey> from, Bytes name, Map<Bytes, LoggedKey> to, Bytes newName) {
        LoggedKey key = from.remove(name);
        if (key != null) {
            to.put(newName, key);
        }
    }

    private static LoggedKey restored(LoggedCommand command) {
        long millis = Argument.count(command.word(2));
        boolean isAbsolute = command.from(4).stream().map(Argument::option).anyMatch("absttl"::equals);
        DumpedValue value =
                DumpedValue.decode(command.word(3), ThreadLocalRandom.current().nextLong(), PAYLOAD_BUDGET);
        return new LoggedKey()
                .fill(
                        value.kind(),
                        value.elements(),
                        millis == 0 || isAbsolute ? millis : LongMath.saturatedAdd(System.currentTimeMillis(), millis));
    }

    private static int databaseOfCopy(LoggedCommand command) {
        int at =
                Iterables.indexOf(command.from(3), word -> Argument.option(word).equals("db"));
        return at < 0 ? command.database() : command.number(3 + at + 1);
    }

    private void change(LoggedCommand command, List<LoggedKey> targets, List<LoggedKey> sources) {
        if (targets.isEmpty()) {
            return;
        }
        LoggedKey target = targets.getLast();
        boolean isStore = !sources.isEmpty() && !command.name().equals("pfmerge");
        if (target.loss().isPresent() && isPlainSet(command)) {
            target = new LoggedKey();
            in(command.database()).put(command.word(1), target);
        } else {
            for (LoggedKey read : isStore ? sources : Iterables.concat(targets, sources)) {
                CommandException.unless(read.loss().isEmpty(), "ERR a key of the command is lost");
            }
        }
        if (!isStore) {
            changeInPlace(command, targets.getFirst(), target, sources);
        } else if (command.name().equals("copy")) {
            LoggedKey source = sources.getFirst();
            Kind kind = source.kind();
            if (kind != null) {
                in(databaseOfCopy(command))
                        .put(command.word(2), new LoggedKey().fill(kind, source.elements(), source.expiresMillis()));
            }
        } else {
            in(command.database()).put(command.targets().getLast(), StoreCommands.resultOf(command, sources));
        }
    }

    /** Whether a command is a {@code SET} that does not depend on what the key holds. */
    private static boolean isPlainSet(LoggedCommand command) {
        return command.name().equals("set")
                && command.from(3).stream()
                        .noneMatch(word -> Argument.option(word).matches("xx|keepttl|if.*"));
    }

    /** @param from the source key, for a command that moves an element to {@code key} */
    private static void changeInPlace(LoggedCommand command, LoggedKey from, LoggedKey key, List<LoggedKey> sources) {
        switch (command.name()) {
            case "smove" -> {
                if (from.run("srem", command.word(3)).equals(Reply.of(1))) {
                    key.run("sadd", command.word(3));
                }
            }
            case "rpoplpush", "brpoplpush" -> moveElement(from, "right", key, "left");
            case "lmove", "blmove" -> moveElement(from, command.option(3), key, command.option(4));
            case "pfmerge" -> {
                for (LoggedKey source : Iterables.concat(List.of(key), sources)) {
                    key.run(Verbs.PFMERGE.name(), ((Reply.Bulk) source.run(Verbs.PFGET.name())).bytes());
                }
            }
            case "xadd", "xtrim", "xgroup", "xclaim", "xautoclaim" -> LoggedStreams.run(command, key);
            default -> runVerb(command, key);
        }
    }

    /** The push comes first, so that a list of one element that is rotated keeps its expiry. */
    private static void moveElement(LoggedKey from, String side, LoggedKey to, String otherSide) {
        boolean isLeft = side.equals("left");
        if (from.run("lindex", Argument.of(isLeft ? 0 : -1)) instanceof Reply.Bulk(Bytes element)) {
            to.run(otherSide.equals("left") ? "lpush" : "rpush", element);
            from.run(isLeft ? "lpop" : "rpop");
        }
    }

    /** Servers log absolute expiries, but a file from another tool may have times to live, which count from now. */
    private static void runVerb(LoggedCommand command, LoggedKey key) {
        Verb verb = Verbs.find(command.name());
        CommandException.unless(verb != null && !verb.isInternal(), "ERR unknown command");
        boolean hasTimeToLive = WITH_TIME_TO_LIVE.contains(command.name())
                || (command.name().equals("set")
                        && command.from(3).stream()
                                .anyMatch(word -> Argument.option(word).matches("ex|px")));
        if (hasTimeToLive) {
            key.runNow(command.name(), command.from(2));
        } else {
            key.run(command.name(), command.from(2));
        }
    }
}
