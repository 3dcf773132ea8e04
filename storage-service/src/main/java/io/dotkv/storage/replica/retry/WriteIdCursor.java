package io.dotkv.storage.replica.retry;

import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.DotSet;
import io.dotkv.kernel.Key;
import io.dotkv.kernel.types.Update;
import io.dotkv.storage.api.IdentifiedWrite;
import io.dotkv.storage.api.WriteId;
import io.dotkv.storage.api.engine.Cursor;
import io.dotkv.storage.api.engine.View;
import io.dotkv.storage.replica.store.EngineKeys;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;

/**
 * Reads the write ids of some events from a snapshot, whether or not these are in its log. Pulls use it for events that
 * were removed from the log. One thread at a time.
 */
public final class WriteIdCursor {
    private static final int NAME_BYTES = 64;

    private final View view;
    private final DotSet events;
    private final byte[] end;
    private byte[] from;
    private boolean done;

    public WriteIdCursor(View view, EngineKeys keys, DotSet events) {
        this.view = view;
        this.events = events;
        this.from = keys.write(0);
        this.end = keys.duplicates(0);
        this.done = events.isEmpty();
    }

    /** The next names, about so many bytes of them; none when there are no more. */
    public List<IdentifiedWrite> next(int bytes) {
        List<IdentifiedWrite> names = new ArrayList<>();
        if (done) {
            return names;
        }
        long left = bytes;
        try (Cursor records = view.scan(from, end)) {
            while (left > 0 && records.next()) {
                WriteRecord record = WriteIdTable.decode(records.value());
                for (WriteRecord.Try each : record.tries()) {
                    if (isWanted(each)) {
                        WriteId name = EngineKeys.idOfWrite(records.key());
                        addNames(names, name, record.key(), each);
                        left -= NAME_BYTES
                                + record.key().length()
                                + (each.facts() == null ? 0 : each.facts().sizeBytes());
                    }
                }
                from = Arrays.copyOf(records.key(), records.key().length + 1);
            }
        }
        done = left > 0;
        return names;
    }

    private boolean isWanted(WriteRecord.Try each) {
        return each.dots().stream().anyMatch(events::contains);
    }

    /** A restored row can have more events than one name in a message may have. */
    private static void addNames(List<IdentifiedWrite> names, WriteId name, Bytes key, WriteRecord.Try each) {
        for (int step = 0; step < each.length(); step += Update.MAX_STEPS) {
            names.add(new IdentifiedWrite(
                    Optional.of(name),
                    key.isEmpty() ? Optional.empty() : Optional.of(new Key(key)),
                    each.dot(step),
                    Math.min(Update.MAX_STEPS, each.length() - step),
                    true,
                    step == 0 ? each.facts() : null));
        }
    }
}
