package io.dotkv.transfer.compare;

import io.dotkv.client.data.Bytes;
import io.dotkv.transfer.redis.NotImported;
import io.dotkv.transfer.redis.PageSize;
import io.dotkv.transfer.redis.SourceConnection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Copies keys to the target with DUMP and RESTORE, and deletes there those that the source lacks. One thread. */
final class KeyRepair {

    private final Side source;
    private final Side target;
    private final Map<Bytes, List<?>> unsent = new HashMap<>();
    private final Map<Bytes, String> failures = new HashMap<>();
    private long unsentBytes;

    KeyRepair(Side source, Side target) {
        this.source = source;
        this.target = target;
    }

    /** Returns why keys could not be copied. */
    Map<Bytes, String> copy(List<Bytes> keys) {
        for (Bytes key : keys) {
            try {
                unsent.put(key, commandFor(key));
            } catch (NotImported error) {
                failures.put(key, String.valueOf(error.getMessage()));
            }
            if (unsentBytes > PageSize.BYTES) {
                flush();
            }
        }
        flush();
        return failures;
    }

    private List<?> commandFor(Bytes key) {
        List<@Nullable Object> replies =
                source.serverOf(key).calls(List.of(List.of("DUMP", key), List.of("PTTL", key)));
        long leftMillis = SourceConnection.number(replies.getLast());
        if (replies.getFirst() == null || leftMillis < -1) {
            return List.of("DEL", key);
        }
        Bytes payload = SourceConnection.bytes(replies.getFirst());
        unsentBytes += payload.size();
        return List.of("RESTORE", key, leftMillis == -1 ? 0 : Math.max(1, leftMillis), payload, "REPLACE");
    }

    private void flush() {
        send(List.copyOf(unsent.keySet()));
        unsent.clear();
        unsentBytes = 0;
    }

    private void send(List<Bytes> keys) {
        try {
            var _ = target.ask(keys, key -> Objects.requireNonNull(unsent.get(key)));
        } catch (NotImported error) {
            if (keys.size() == 1) {
                failures.put(keys.getFirst(), String.valueOf(error.getMessage()));
            } else {
                keys.forEach(key -> send(List.of(key)));
            }
        }
    }
}
