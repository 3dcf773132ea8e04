package io.dotkv.redis.pubsub;

import static io.dotkv.redis.pubsub.EventLetters.GENERIC;
import static io.dotkv.redis.pubsub.EventLetters.HASH;
import static io.dotkv.redis.pubsub.EventLetters.LIST;
import static io.dotkv.redis.pubsub.EventLetters.SET;
import static io.dotkv.redis.pubsub.EventLetters.SORTED_SET;
import static io.dotkv.redis.pubsub.EventLetters.STRING;

import io.dotkv.commands.Argument;
import io.dotkv.commands.Command;
import io.dotkv.commands.Executed;
import io.dotkv.commands.Reply;
import io.dotkv.kernel.Bytes;
import java.util.List;

/** The events that Valkey has for a change. */
final class EventNames {

    static final KeyEvent EXPIRED = new KeyEvent(EventLetters.EXPIRED, "expired");

    private static final KeyEvent DEL = new KeyEvent(GENERIC, "del");
    private static final KeyEvent EXPIRE = new KeyEvent(GENERIC, "expire");
    private static final KeyEvent PERSIST = new KeyEvent(GENERIC, "persist");
    private static final KeyEvent STRING_SET = new KeyEvent(STRING, "set");
    private static final List<String> EXPIRY_OPTIONS = List.of("ex", "px", "exat", "pxat");

    /** @param letter of its class */
    record KeyEvent(char letter, String name) {}

    private EventNames() {}

    /** @param origin the client's command, of which this one is a step */
    static List<KeyEvent> of(Command command, Executed executed, String origin) {
        boolean isDeleted = executed.effect() == Executed.Effect.DELETED;
        String verb = command.verb().name();
        List<Bytes> words = command.arguments();
        // Database 0 writes a member again that is there already, so that it wins over a concurrent removal.
        if (origin.startsWith("flush")
                || (verb.equals("sadd") && executed.reply().equals(Reply.of(0)))) {
            return List.of();
        }
        return switch (verb) {
            case "del", "unlink", "getdel", "delifeq" ->
                List.of(origin.startsWith("rename") ? new KeyEvent(GENERIC, "rename_from") : DEL);
            case "expire", "pexpire", "expireat", "pexpireat" -> List.of(isDeleted ? EXPIRED : EXPIRE);
            case "getex" -> List.of(isDeleted ? EXPIRED : hasOption(words, 0, EXPIRY_OPTIONS) ? EXPIRE : PERSIST);
            case "persist" -> List.of(PERSIST);
            case "setex", "psetex" -> List.of(STRING_SET, EXPIRE);
            case "set" ->
                isDeleted
                        ? List.of(EXPIRED)
                        : hasOption(words, 1, EXPIRY_OPTIONS) ? List.of(STRING_SET, EXPIRE) : List.of(STRING_SET);
            case ".load" -> loaded(words, isDeleted, origin);
            default -> isDeleted ? List.of(ofVerb(verb, words), DEL) : List.of(ofVerb(verb, words));
        };
    }

    /** A large result is written in parts, of which the first replaces the key. */
    private static List<KeyEvent> loaded(List<Bytes> words, boolean isDeleted, String origin) {
        if (isDeleted) {
            return List.of(DEL);
        } else if (Argument.integer(words.get(1)) == 0) {
            return List.of();
        }
        return List.of(
                switch (origin) {
                    case "rename", "renamenx" -> new KeyEvent(GENERIC, "rename_to");
                    case "copy" -> new KeyEvent(GENERIC, "copy_to");
                    case "sort" -> new KeyEvent(LIST, "sortstore");
                    default -> ofVerb(origin, words);
                });
    }

    private static KeyEvent ofVerb(String verb, List<Bytes> words) {
        return switch (verb) {
            case "setnx", "getset" -> STRING_SET;
            case "incr", "decr", "incrby", "decrby" -> new KeyEvent(STRING, "incrby");
            case "append", "setrange", "setbit", "incrbyfloat" -> new KeyEvent(STRING, verb);
            case "lpush", "lpushx" -> new KeyEvent(LIST, "lpush");
            case "rpush", "rpushx" -> new KeyEvent(LIST, "rpush");
            case "hmset", "hsetnx" -> new KeyEvent(HASH, "hset");
            case "hgetdel" -> new KeyEvent(HASH, "hdel");
            case "zincrby" -> new KeyEvent(SORTED_SET, "zincr");
            case "zadd" -> new KeyEvent(SORTED_SET, isIncrement(words) ? "zincr" : verb);
            default -> new KeyEvent(classOf(verb), verb);
        };
    }

    /** The other commands begin with the letter of their kind. */
    private static char classOf(String verb) {
        return switch (verb.charAt(0)) {
            case LIST, 'r' -> LIST;
            case SET, HASH, SORTED_SET -> verb.charAt(0);
            default -> GENERIC;
        };
    }

    /** With {@code INCR} there is one score and one member, behind the options. */
    private static boolean isIncrement(List<Bytes> words) {
        return words.stream()
                .map(Argument::option)
                .takeWhile(List.of("nx", "xx", "gt", "lt", "ch", "incr")::contains)
                .anyMatch("incr"::equals);
    }

    private static boolean hasOption(List<Bytes> words, int from, List<String> names) {
        for (int at = from; at < words.size(); at++) {
            String option = Argument.option(words.get(at));
            if (names.contains(option)) {
                return true;
            }
            // A value to compare with follows.
            at += option.equals("ifeq") ? 1 : 0;
        }
        return false;
    }
}
