package io.dotkv.commands.hash;

import static io.dotkv.commands.Behavior.CHANGES;
import static io.dotkv.commands.Behavior.EXCHANGES;
import static io.dotkv.commands.EventClass.HASH;
import static io.dotkv.commands.Verb.reader;
import static io.dotkv.commands.Verb.writer;

import io.dotkv.commands.Allowance;
import io.dotkv.commands.Executed;
import io.dotkv.commands.ExpiryUnit;
import io.dotkv.commands.KeyEvent;
import io.dotkv.commands.Reply;
import io.dotkv.commands.ReplyItems;
import io.dotkv.commands.Slot;
import io.dotkv.commands.SlotElements;
import io.dotkv.commands.Verb;
import io.dotkv.commands.key.KeyVerbs;
import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.collections.Element;
import io.dotkv.kernel.collections.Kind;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.OptionalLong;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/** The verbs that read and set when single fields of a hash expire. */
public final class FieldExpiryVerbs {

    public static final List<Verb> ALL = List.of(
            expire("hexpire", ExpiryUnit.EX),
            expire("hpexpire", ExpiryUnit.PX),
            expire("hexpireat", ExpiryUnit.EXAT),
            expire("hpexpireat", ExpiryUnit.PXAT),
            expiry("httl", ExpiryUnit.EX),
            expiry("hpttl", ExpiryUnit.PX),
            expiry("hexpiretime", ExpiryUnit.EXAT),
            expiry("hpexpiretime", ExpiryUnit.PXAT),
            writer("hpersist", -5, EXCHANGES, HASH.event("hpersist"), FieldExpiryVerbs::persist),
            writer("hgetex", -5, EXCHANGES, FieldExpiryVerbs::eventsOfGet, FieldExpiryVerbs::get),
            writer("hsetex", -6, CHANGES, FieldExpiryVerbs::eventsOfSet, FieldExpiryVerbs::set));

    // The codes that a reply has for each field, as in Valkey.
    private static final long ABSENT = -2;
    private static final long PERSISTENT = -1;
    private static final long UNCHANGED = 0;
    private static final long CHANGED = 1;
    private static final long ENDED = 2;

    private static final KeyEvent SET = new KeyEvent(HASH, "hset");
    private static final KeyEvent EXPIRE = new KeyEvent(HASH, "hexpire");
    private static final Verb.Events EXPIRED = HASH.event("hexpired");

    private FieldExpiryVerbs() {}

    /** 0 for a field that is absent or does not expire. */
    public static long expiryOf(@Nullable Element field) {
        return field == null ? 0 : field.expiresMillis();
    }

    private static Reply forEach(SlotElements hash, List<Bytes> names, ToLongFunction<Element> action) {
        Allowance.ofReply().expect(names.size());
        List<Reply> replies = new ArrayList<>(names.size());
        for (Bytes name : names) {
            Element field = hash.get(name);
            replies.add(Reply.of(field == null ? ABSENT : action.applyAsLong(field)));
        }
        return Reply.array(replies);
    }

    private static Verb expire(String name, ExpiryUnit unit) {
        return writer(name, -6, EXCHANGES, FieldExpiryVerbs::eventsOfExpire, (words, slot) -> {
            FieldList list = FieldList.parse(words.subList(1, words.size()));
            EnumSet<KeyVerbs.ExpireIf> conditions = KeyVerbs.conditions(list.options());
            List<Bytes> names = list.names();
            long millis = unit.millisOfCount(words.getFirst(), slot.nowMillis(), name);
            SlotElements hash = new SlotElements(slot, Kind.HASH);
            return forEach(
                    hash,
                    names,
                    field -> conditions.stream().allMatch(one -> one.holds(field.expiresMillis(), millis))
                            ? expireField(hash, field, millis, slot)
                            : UNCHANGED);
        });
    }

    private static long expireField(SlotElements hash, Element field, long millis, Slot slot) {
        if (millis <= slot.nowMillis()) {
            hash.remove(field);
            return ENDED;
        }
        hash.expire(field, millis);
        return CHANGED;
    }

    private static Verb expiry(String name, ExpiryUnit unit) {
        return reader(name, -5, (words, slot) -> {
            List<Bytes> names = FieldList.withoutOptions(words, "ERR syntax error");
            return forEach(
                    new SlotElements(slot, Kind.HASH),
                    names,
                    field -> field.expiresMillis() == 0
                            ? PERSISTENT
                            : unit.amountOf(field.expiresMillis(), slot.nowMillis()));
        });
    }

    private static Reply persist(List<Bytes> words, Slot slot) {
        List<Bytes> names = FieldList.withoutOptions(words, FieldList.WRONG_COUNT);
        SlotElements hash = new SlotElements(slot, Kind.HASH);
        return forEach(hash, names, field -> persistField(hash, field));
    }

    private static long persistField(SlotElements hash, Element field) {
        if (field.expiresMillis() == 0) {
            return PERSISTENT;
        }
        hash.expire(field, 0);
        return CHANGED;
    }

    private static Reply get(List<Bytes> words, Slot slot) {
        FieldList list = FieldList.parse(words);
        FieldOptions options = FieldOptions.parse(list.options(), FieldOptions.OF_GET);
        List<Bytes> names = list.names();
        SlotElements hash = new SlotElements(slot, Kind.HASH);
        OptionalLong expiry = options.expiresMillis(slot.nowMillis(), "hgetex");
        ReplyItems values = new ReplyItems();
        for (Bytes name : names) {
            Element field = hash.get(name);
            values.add(field == null ? null : field.value());
            if (field != null && expiry.isPresent()) {
                expireField(hash, field, expiry.getAsLong(), slot);
            } else if (field != null && options.has("persist")) {
                persistField(hash, field);
            }
        }
        return values.array();
    }

    private static Reply set(List<Bytes> words, Slot slot) {
        FieldList list = FieldList.parse(words);
        FieldOptions options = FieldOptions.parse(list.options(), FieldOptions.OF_SET);
        List<Element> fields = list.withValues();
        SlotElements hash = new SlotElements(slot, Kind.HASH);
        if (options.has(hash.exists() ? "nx" : "xx")) {
            return Reply.of(UNCHANGED);
        }
        OptionalLong expiry = options.expiresMillis(slot.nowMillis(), "hsetex");
        Allowance.ofChange().expect(fields.size());
        if ((options.has("fnx") || options.has("fxx"))
                && fields.stream().anyMatch(field -> options.has(hash.get(field.name()) == null ? "fxx" : "fnx"))) {
            return Reply.of(UNCHANGED);
        }
        if (expiry.isPresent() && expiry.getAsLong() <= slot.nowMillis()) {
            hash.removeNamed(fields.stream().map(Element::name).toList());
            return Reply.of(CHANGED);
        }
        if (options.has("keepttl")) {
            slot.edit().keepExpiry();
        }
        for (Element field : fields) {
            long millis = options.has("keepttl") ? expiryOf(hash.get(field.name())) : expiry.orElse(0);
            hash.put(field.expiring(millis));
        }
        return Reply.of(CHANGED);
    }

    private static List<KeyEvent> eventsOfExpire(List<Bytes> words, Executed executed) {
        boolean hasEnded =
                executed.reply() instanceof Reply.Items each && each.items().contains(Reply.of(ENDED));
        return hasEnded ? EXPIRED.of(words, executed) : List.of(EXPIRE);
    }

    private static List<KeyEvent> eventsOfGet(List<Bytes> words, Executed executed) {
        FieldOptions options = FieldOptions.parse(FieldList.parse(words).options(), FieldOptions.OF_GET);
        if (options.unit() == null) {
            return List.of(new KeyEvent(HASH, "hpersist"));
        }
        return options.hasEnded(executed) ? EXPIRED.of(words, executed) : List.of(EXPIRE);
    }

    private static List<KeyEvent> eventsOfSet(List<Bytes> words, Executed executed) {
        FieldOptions options = FieldOptions.parse(FieldList.parse(words).options(), FieldOptions.OF_SET);
        List<KeyEvent> events = new ArrayList<>(options.unit() == null ? List.of(SET) : List.of(SET, EXPIRE));
        if (options.hasEnded(executed)) {
            events.addAll(EXPIRED.of(words, executed));
        }
        return events;
    }
}
