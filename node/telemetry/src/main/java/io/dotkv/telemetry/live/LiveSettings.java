package io.dotkv.telemetry.live;

import com.google.common.base.Ascii;
import com.google.common.collect.Maps;
import com.google.common.primitives.Longs;
import io.dotkv.proto.node.v1.Setting;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongConsumer;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The settings of a process that {@code dotkv node-config} reads and changes. One call registers a setting, under the
 * name of its option:
 *
 * {@snippet :
 * LongSupplier limit = live.number("max-things", "Things at once.", initial, 1, 1000);
 * }
 *
 * <p>Values are logged and shown to operators, so a secret cannot be a setting. Any thread.
 */
public final class LiveSettings {
    private static final Logger LOG = LoggerFactory.getLogger(LiveSettings.class);

    private final SortedMap<String, Entry<?>> entries = new TreeMap<>();

    /** Registers a whole number within inclusive bounds, for code that reads it at each use. */
    public LongSupplier number(String name, String description, long initial, long min, long max) {
        AtomicLong value = new AtomicLong();
        number(name, description, initial, min, max, value::set);
        return value::get;
    }

    /** The same for code that is told of the value, now and at each change. */
    public void number(String name, String description, long initial, long min, long max, LongConsumer apply) {
        add(name, description, initial, text -> wholeNumber(text, min, max), apply::accept);
    }

    /**
     * Registers a setting whose value is shown by its {@code toString}.
     *
     * @param parse refuses a text with an {@link IllegalArgumentException} that continues "NAME ", as "takes 1 to 9"
     *     does
     * @param apply is called now and at each change, on an event loop: it must not block or fail
     */
    public synchronized <T> void add(
            String name, String description, T initial, Function<String, T> parse, Consumer<T> apply) {
        Setting setting = Setting.newBuilder()
                .setName(name)
                .setDescription(description)
                .setValue(initial.toString())
                .setInitialValue(initial.toString())
                .build();
        if (entries.putIfAbsent(name, new Entry<>(setting, parse, apply)) != null) {
            throw new IllegalStateException("the setting " + name + " is registered twice");
        }
        apply.accept(initial);
    }

    /** All settings, sorted by name. */
    public synchronized List<Setting> all() {
        return entries.values().stream().map(Entry::setting).toList();
    }

    /** A view of options and their values at the start, in which the live ones have their current values. */
    public SortedMap<String, String> over(SortedMap<String, String> options) {
        return Maps.transformEntries(options, this::valueOr);
    }

    private synchronized String valueOr(String name, String otherwise) {
        Entry<?> entry = entries.get(name);
        return entry == null ? otherwise : entry.setting.getValue();
    }

    /** @throws IllegalArgumentException if a name or a value is invalid; nothing is changed then */
    public synchronized void set(Map<String, String> values) {
        List<Runnable> changes = new ArrayList<>();
        values.forEach((name, text) -> {
            Entry<?> entry = entries.get(name);
            if (entry == null) {
                throw new IllegalArgumentException("'" + Ascii.truncate(name, 64, "...")
                        + "' is not a live setting of this process. These are: " + String.join(", ", entries.keySet()));
            }
            try {
                changes.add(change(entry, text));
            } catch (IllegalArgumentException refused) {
                throw new IllegalArgumentException(name + " " + refused.getMessage(), refused);
            }
        });
        changes.forEach(Runnable::run);
    }

    private <T> Runnable change(Entry<T> entry, String text) {
        T value = entry.parse.apply(text);
        Setting before = entry.setting;
        return () -> {
            LOG.info("The setting {} changes from {} to {}.", before.getName(), before.getValue(), value);
            entry.apply.accept(value);
            entries.put(
                    before.getName(),
                    new Entry<>(before.toBuilder().setValue(value.toString()).build(), entry.parse, entry.apply));
        };
    }

    private static long wholeNumber(String text, long min, long max) {
        Long number = Longs.tryParse(text);
        if (number == null || number < min || number > max) {
            throw new IllegalArgumentException("takes " + min + " to " + max);
        }
        return number;
    }

    private record Entry<T>(Setting setting, Function<String, T> parse, Consumer<T> apply) {}
}
