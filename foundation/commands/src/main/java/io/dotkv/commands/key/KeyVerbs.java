package io.dotkv.commands.key;

import static io.dotkv.commands.Behavior.CHANGES;
import static io.dotkv.commands.EventClass.GENERIC;
import static io.dotkv.commands.Verb.Events.DELETION;
import static io.dotkv.commands.Verb.reader;
import static io.dotkv.commands.Verb.writer;

import io.dotkv.commands.Argument;
import io.dotkv.commands.CommandException;
import io.dotkv.commands.Executed;
import io.dotkv.commands.ExpiryUnit;
import io.dotkv.commands.KeyEvent;
import io.dotkv.commands.Reply;
import io.dotkv.commands.Slot;
import io.dotkv.commands.Verb;
import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.collections.Kind;
import java.util.EnumSet;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The verbs for a key of any kind: whether it is there, what it holds, and when it expires. */
public final class KeyVerbs {

    public static final List<Verb> ALL = List.of(
            writer("del", 2, CHANGES, DELETION, KeyVerbs::delete),
            writer("unlink", 2, CHANGES, DELETION, KeyVerbs::delete),
            Verb.inspector("exists", 2, (_, slot) -> Reply.of(slot.exists())),
            reader("touch", 2, (_, slot) -> Reply.of(slot.exists())),
            Verb.inspector(
                    "type",
                    2,
                    (_, slot) -> new Reply.Status(typeName(slot.state().kind()))),
            expire("expire", ExpiryUnit.EX),
            expire("pexpire", ExpiryUnit.PX),
            expire("expireat", ExpiryUnit.EXAT),
            expire("pexpireat", ExpiryUnit.PXAT),
            expiry("ttl", ExpiryUnit.EX),
            expiry("pttl", ExpiryUnit.PX),
            expiry("expiretime", ExpiryUnit.EXAT),
            expiry("pexpiretime", ExpiryUnit.PXAT),
            writer("persist", 2, CHANGES, GENERIC.event("persist"), (_, slot) -> Reply.of(slot.persist())));

    public enum ExpireIf {
        NX,
        XX,
        GT,
        LT;

        /** @param present the key's current expiry; 0 for none */
        public boolean holds(long present, long wanted) {
            return switch (this) {
                case NX -> present == 0;
                case XX -> present != 0;
                case GT -> present != 0 && wanted > present;
                case LT -> present == 0 || wanted < present;
            };
        }
    }

    private KeyVerbs() {}

    public static String typeName(@Nullable Kind kind) {
        return kind == null ? "none" : kind.typeName();
    }

    private static Reply delete(List<Bytes> words, Slot slot) {
        boolean exists = slot.exists();
        if (exists) {
            slot.edit().clear();
        }
        return Reply.of(exists);
    }

    private static Verb expire(String name, ExpiryUnit unit) {
        return writer(name, -3, CHANGES, (_, executed) -> eventsOfExpire(executed), (words, slot) -> {
            EnumSet<ExpireIf> conditions = conditions(words.subList(1, words.size()));
            long millis = unit.millisOf(Argument.integer(words.getFirst()), slot.nowMillis(), name);
            boolean isSet = slot.exists()
                    && conditions.stream()
                            .allMatch(one -> one.holds(slot.state().expiresMillis(), millis));
            if (isSet) {
                slot.expireAt(millis);
            }
            return Reply.of(isSet);
        });
    }

    public static List<KeyEvent> eventsOfExpire(Executed executed) {
        return List.of(executed.hasDeleted() ? KeyEvent.EXPIRED : KeyEvent.EXPIRE);
    }

    public static EnumSet<ExpireIf> conditions(List<Bytes> words) {
        EnumSet<ExpireIf> all = EnumSet.noneOf(ExpireIf.class);
        for (Bytes word : words) {
            all.add(
                    switch (Argument.option(word)) {
                        case "nx" -> ExpireIf.NX;
                        case "xx" -> ExpireIf.XX;
                        case "gt" -> ExpireIf.GT;
                        case "lt" -> ExpireIf.LT;
                        default -> throw new CommandException("ERR Unsupported option " + Argument.shown(word));
                    });
        }
        CommandException.unless(
                !all.contains(ExpireIf.NX) || all.size() == 1,
                "ERR NX and XX, GT or LT options at the same time are not compatible");
        CommandException.unless(
                !all.contains(ExpireIf.GT) || !all.contains(ExpireIf.LT),
                "ERR GT and LT options at the same time are not compatible");
        return all;
    }

    private static Verb expiry(String name, ExpiryUnit unit) {
        return Verb.inspector(name, 2, (_, slot) -> {
            if (!slot.exists()) {
                return Reply.of(-2);
            }
            long millis = slot.state().expiresMillis();
            return Reply.of(millis == 0 ? -1 : unit.amountOf(millis, slot.nowMillis()));
        });
    }
}
