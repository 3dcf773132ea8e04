package io.dotkv.commands.string;

import static io.dotkv.commands.Behavior.CHANGES;
import static io.dotkv.commands.Behavior.EXCHANGES;
import static io.dotkv.commands.Behavior.OVERWRITES;
import static io.dotkv.commands.EventClass.STRING;
import static io.dotkv.commands.Verb.Events.DELETION;
import static io.dotkv.commands.Verb.reader;
import static io.dotkv.commands.Verb.writer;

import io.dotkv.commands.Behavior;
import io.dotkv.commands.CommandException;
import io.dotkv.commands.Executed;
import io.dotkv.commands.ExpiryUnit;
import io.dotkv.commands.KeyEvent;
import io.dotkv.commands.Reply;
import io.dotkv.commands.Slot;
import io.dotkv.commands.Verb;
import io.dotkv.commands.key.KeyVerbs;
import io.dotkv.kernel.Bytes;
import java.util.List;
import java.util.Objects;

/** The verbs that read or replace a whole string. */
public final class StringVerbs {

    private static final List<KeyEvent> SET_AND_EXPIRE = List.of(KeyEvent.SET, KeyEvent.EXPIRE);

    public static final List<Verb> ALL = List.of(
            reader("get", 2, (_, slot) -> Reply.of(slot.string())),
            writer("set", -3, StringVerbs::behaviorOfSet, StringVerbs::eventsOfSet, StringVerbs::set),
            writer("setnx", 3, CHANGES, STRING.event("set"), StringVerbs::setIfAbsent),
            setExpiring("setex", ExpiryUnit.EX),
            setExpiring("psetex", ExpiryUnit.PX),
            writer("getset", 3, EXCHANGES, STRING.event("set"), StringVerbs::getAndSet),
            writer("getdel", 2, EXCHANGES, DELETION, StringVerbs::getAndDelete),
            writer("getex", -2, EXCHANGES, StringVerbs::eventsOfGetAndExpire, StringVerbs::getAndExpire),
            writer("delifeq", 3, EXCHANGES, DELETION, StringVerbs::deleteIfEqual));

    private StringVerbs() {}

    private static Behavior behaviorOfSet(List<Bytes> words) {
        try {
            return words.size() <= 1
                    ? OVERWRITES
                    : StringOptions.parse(words.listIterator(1), true).behaviorOfSet();
        } catch (CommandException _) {
            return CHANGES;
        }
    }

    private static List<KeyEvent> eventsOfSet(List<Bytes> words, Executed executed) {
        if (executed.hasDeleted()) {
            return List.of(KeyEvent.EXPIRED);
        }
        return StringOptions.parse(words.listIterator(1), true).amount() == null
                ? List.of(KeyEvent.SET)
                : SET_AND_EXPIRE;
    }

    private static List<KeyEvent> eventsOfGetAndExpire(List<Bytes> words, Executed executed) {
        return StringOptions.parse(words.iterator(), false).amount() == null
                ? List.of(KeyEvent.PERSIST)
                : KeyVerbs.eventsOfExpire(executed);
    }

    /**
     * A {@code SET} without options, or with only {@code EX} or {@code PX}, must not look at the old value here. Its
     * behavior is {@code OVERWRITES}, which lets the caller run it without loading the key.
     */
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
            if (keepsExpiry && slot.exists()) {
                slot.edit().keepExpiry();
            }
        }
        return isMet && !options.returnsOld() ? Reply.OK : old;
    }

    /** @param expiresMillis 0 for never */
    private static void replace(Slot slot, Bytes value, long expiresMillis) {
        slot.edit().clear();
        if (expiresMillis == 0 || expiresMillis > slot.nowMillis()) {
            slot.setString(value);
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
        return writer(name, 4, OVERWRITES, (_, _) -> SET_AND_EXPIRE, (words, slot) -> {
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
