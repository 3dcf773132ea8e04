package io.dotkv.commands;

import static io.dotkv.commands.Verb.Effect.READ;
import static io.dotkv.commands.Verb.Effect.READ_WRITE;
import static io.dotkv.commands.Verb.Effect.WRITE;

import io.dotkv.kernel.Bytes;
import java.util.List;
import java.util.Objects;

/** The verbs that read or replace a whole string. */
final class StringVerbs {

    static final List<Verb> ALL = List.of(
            new Verb("get", 2, READ, (_, slot) -> Reply.of(slot.string())),
            new Verb("set", -3, READ_WRITE, StringVerbs::set),
            new Verb("setnx", 3, WRITE, StringVerbs::setIfAbsent),
            setExpiring("setex", ExpiryUnit.EX),
            setExpiring("psetex", ExpiryUnit.PX),
            new Verb("getset", 3, READ_WRITE, StringVerbs::getAndSet),
            new Verb("getdel", 2, READ_WRITE, StringVerbs::getAndDelete),
            new Verb("getex", -2, READ_WRITE, StringVerbs::getAndExpire),
            new Verb("delifeq", 3, READ_WRITE, StringVerbs::deleteIfEqual));

    private StringVerbs() {}

    /** Without options it does not look at the key, which then need not be loaded. */
    private static Reply set(List<Bytes> words, Slot slot) {
        StringOptions options = StringOptions.parse(words.listIterator(1), true);
        long expiresMillis = options.expiresMillis(slot.nowMillis(), "set");
        Reply old = options.returnsOld() ? Reply.of(slot.string()) : Reply.NIL;
        boolean isMet = switch (options.condition()) {
            case "nx" -> !slot.exists();
            case "xx" -> slot.exists();
            case "ifeq" -> Objects.equals(options.compared(), slot.string());
            default -> true;
        };
        if (isMet) {
            boolean keepsExpiry = options.expiry().equals("keepttl");
            replace(slot, words.getFirst(), keepsExpiry ? slot.state().expiresMillis() : expiresMillis);
        }
        return isMet && !options.returnsOld() ? Reply.OK : old;
    }

    /** @param expiresMillis 0 for never */
    private static void replace(Slot slot, Bytes value, long expiresMillis) {
        slot.edit().clear();
        if (expiresMillis == 0 || expiresMillis > slot.nowMillis()) {
            slot.putString(value);
            if (expiresMillis != 0) {
                slot.edit().expireAt(expiresMillis);
            }
        }
    }

    private static Reply setIfAbsent(List<Bytes> words, Slot slot) {
        boolean isAbsent = !slot.exists();
        if (isAbsent) {
            replace(slot, words.getFirst(), 0);
        }
        return Reply.of(isAbsent);
    }

    private static Verb setExpiring(String name, ExpiryUnit unit) {
        return new Verb(name, 4, WRITE, (words, slot) -> {
            replace(slot, words.get(1), unit.millisOfPositive(words.getFirst(), slot.nowMillis(), name));
            return Reply.OK;
        });
    }

    private static Reply getAndSet(List<Bytes> words, Slot slot) {
        Bytes old = slot.string();
        replace(slot, words.getFirst(), 0);
        return Reply.of(old);
    }

    private static Reply getAndDelete(List<Bytes> words, Slot slot) {
        Bytes old = slot.string();
        if (old != null) {
            slot.edit().clear();
        }
        return Reply.of(old);
    }

    private static Reply getAndExpire(List<Bytes> words, Slot slot) {
        StringOptions options = StringOptions.parse(words.iterator(), false);
        long expiresMillis = options.expiresMillis(slot.nowMillis(), "getex");
        Bytes value = slot.string();
        if (value == null) {
            return Reply.NIL;
        }
        if (expiresMillis != 0) {
            slot.expireAt(expiresMillis);
        } else if (options.expiry().equals("persist")) {
            slot.persist();
        }
        return Reply.of(value);
    }

    private static Reply deleteIfEqual(List<Bytes> words, Slot slot) {
        boolean isEqual = Objects.equals(words.getFirst(), slot.string());
        if (isEqual) {
            slot.edit().clear();
        }
        return Reply.of(isEqual);
    }
}
