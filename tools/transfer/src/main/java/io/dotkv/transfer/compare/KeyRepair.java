package io.dotkv.transfer.compare;

import io.dotkv.client.data.Bytes;
import io.dotkv.transfer.redis.NotImported;
import io.dotkv.transfer.redis.PageSize;
import io.dotkv.transfer.redis.SourceConnection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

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
        Map<Bytes, Expiry> expiries = expiriesOf(keys);
        for (Bytes key : keys) {
            try {
                Expiry known = expiries.get(key);
                unsent.put(
                        key,
                        commandFor(
                                key,
                                known != null
                                        ? known
                                        : Expiry.in(SourceConnection.number(
                                                source.serverOf(key).call("PTTL", key)))));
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

    /**
     * A node answers many of these commands in one step. After an error there are none, and each key is asked alone.
     */
    private Map<Bytes, Expiry> expiriesOf(List<Bytes> keys) {
        Map<Bytes, Expiry> expiries = new HashMap<>();
        try {
            source.ask(keys, key -> List.of("PTTL", key))
                    .forEach((key, left) -> expiries.put(key, Expiry.in(SourceConnection.number(left))));
            return expiries;
        } catch (NotImported _) {
            return Map.of();
        }
    }

    private List<?> commandFor(Bytes key, Expiry expiry) {
        Object dumped = expiry.isGone() ? null : source.serverOf(key).call("DUMP", key);
        if (dumped == null) {
            return List.of("DEL", key);
        }
        Bytes payload = SourceConnection.bytes(dumped);
        unsentBytes += payload.size();
        return List.of("RESTORE", key, expiry.timeToLiveMillis(), payload, "REPLACE");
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
