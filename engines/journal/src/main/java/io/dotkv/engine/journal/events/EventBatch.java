package io.dotkv.engine.journal.events;

import static java.util.Arrays.compareUnsigned;

import io.dotkv.storage.api.engine.Engine;
import java.util.Arrays;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Divides a batch between the event files and the engine behind them. One thread. */
final class EventBatch implements Engine.Changes {
    private final EventWriter writer;

    /** The entries of a batch that is not sorted; empty for a deletion. */
    private final @Nullable NavigableMap<byte[], Optional<byte[]>> unsorted;

    private boolean hasEvents;

    private EventBatch(EventWriter writer, boolean isSorted) {
        this.writer = writer;
        this.unsorted = isSorted ? null : new TreeMap<>(Arrays::compareUnsigned);
    }

    /** Hands the writer what the batch does to events; whether it does anything. */
    static boolean extract(Engine.Batch batch, EventWriter writer) {
        EventBatch events = new EventBatch(writer, batch.isSorted());
        batch.applyTo(events);
        if (events.unsorted != null) {
            events.unsorted.forEach((key, value) -> writer.put(key, value.orElse(null)));
        }
        return events.hasEvents;
    }

    @Override
    public void put(byte[] key, byte[] value) {
        change(key, value);
    }

    @Override
    public void delete(byte[] key) {
        change(key, null);
    }

    @Override
    public boolean wants(int prefix) {
        return EventKind.ofPrefix(prefix) != null;
    }

    private void change(byte[] key, byte @Nullable [] value) {
        if (EventKind.of(key) == null) {
            return;
        }
        hasEvents = true;
        if (unsorted == null) {
            writer.put(key, value);
        } else {
            unsorted.put(key, Optional.ofNullable(value));
        }
    }

    @Override
    public void deleteRange(byte[] from, byte[] to) {
        if (EventSnapshot.isBehind(from, to)) {
            return;
        }
        hasEvents = true;
        writer.deleteRange(from, to);
        if (unsorted != null) {
            unsorted.subMap(from, to).clear();
        }
    }

    /** The batch without events and with the manifest; sorted if it was. */
    static Engine.Batch rest(Engine.Batch batch, byte[] manifest) {
        Consumer<Engine.Changes> source = to -> {
            Rest rest = new Rest(to, batch.isSorted() ? manifest : null);
            batch.applyTo(rest);
            if (!rest.hasManifest) {
                to.put(EventManifest.key(), manifest);
            }
        };
        Engine.Batch rest = batch.isSorted() ? Engine.Batch.sorted(source) : new Engine.Batch();
        if (!batch.isSorted()) {
            source.accept(rest);
        }
        rest.frees(batch.freedBytes());
        rest.splitAt(batch.splits());
        return rest;
    }

    /** Passes on what is no event. */
    private static final class Rest implements Engine.Changes {
        private final byte[] manifestKey = EventManifest.key();
        private final Engine.Changes to;
        private final byte @Nullable [] inOrder;
        private boolean hasManifest;

        /** @param inOrder the manifest, if it has to come before the first key above its own */
        Rest(Engine.Changes to, byte @Nullable [] inOrder) {
            this.to = to;
            this.inOrder = inOrder;
        }

        @Override
        public void put(byte[] key, byte[] value) {
            if (passes(key)) {
                to.put(key, value);
            }
        }

        @Override
        public void delete(byte[] key) {
            if (passes(key)) {
                to.delete(key);
            }
        }

        @Override
        public boolean wants(int prefix) {
            return EventKind.ofPrefix(prefix) == null && to.wants(prefix);
        }

        private boolean passes(byte[] key) {
            if (EventKind.of(key) != null) {
                return false;
            }
            if (inOrder != null && !hasManifest && compareUnsigned(key, manifestKey) > 0) {
                to.put(manifestKey, inOrder);
                hasManifest = true;
            }
            return true;
        }

        @Override
        public void deleteRange(byte[] from, byte[] end) {
            if (EventKind.ofAll(from, end) == null) {
                to.deleteRange(from, end);
            }
        }
    }
}
