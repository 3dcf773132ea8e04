package io.dotkv.transfer.compare;

import io.dotkv.client.data.Bytes;
import io.dotkv.commands.verbs.StringParts;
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
        Map<Bytes, Long> lengths = lengthsOfStrings(keys);
        for (Bytes key : keys) {
            try {
                Expiry known = expiries.get(key);
                Expiry expiry = known != null
                        ? known
                        : Expiry.in(SourceConnection.number(source.serverOf(key).call("PTTL", key)));
                long length = lengths.getOrDefault(key, 0L);
                if (StringParts.areNeededFor(length) && !expiry.isGone()) {
                    // The times to live of the unsent keys would grow by the time that the string takes.
                    flush();
                    patch(key, length, expiry);
                } else {
                    unsent.put(key, commandFor(key, expiry));
                }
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

    /** A key that cannot be asked has no length here, and its DUMP then tells why. */
    private Map<Bytes, Long> lengthsOfStrings(List<Bytes> keys) {
        Map<Bytes, Long> lengths = new HashMap<>();
        try {
            var types = source.ask(keys, key -> List.of("TYPE", key));
            List<Bytes> strings = keys.stream()
                    .filter(key -> SourceConnection.text(types.get(key)).equals("string"))
                    .toList();
            source.ask(strings, key -> List.of("STRLEN", key))
                    .forEach((key, length) -> lengths.put(key, SourceConnection.number(length)));
        } catch (NotImported _) {
            if (keys.size() > 1) {
                keys.forEach(key -> lengths.putAll(lengthsOfStrings(List.of(key))));
            }
        }
        return lengths;
    }

    /**
     * Writes the ranges that differ of a string that is too long for DUMP. The last byte goes first, so that a target
     * that takes no such length gets no part, and so that ranges of zeros need no write.
     */
    private void patch(Bytes key, long length, Expiry expiry) {
        SourceConnection from = source.serverOf(key);
        SourceConnection to = target.serverOf(key);
        if (!SourceConnection.text(to.call("TYPE", key)).equals("string")
                || SourceConnection.number(to.call("STRLEN", key)) > length) {
            var _ = to.call("DEL", key);
        }
        var _ = to.call("SETRANGE", key, length - 1, from.range(key, length - 1, length));
        expire(key, expiry);
        for (long at = 0; at < length; at += PageSize.BYTES) {
            long end = Math.min(length, at + PageSize.BYTES);
            Bytes part = from.range(key, at, end);
            if (!part.equals(to.range(key, at, end))) {
                var _ = to.call("SETRANGE", key, at, part);
                // SETRANGE creates a key again that has just expired.
                expire(key, expiry);
            }
        }
    }

    private void expire(Bytes key, Expiry expiry) {
        long millis = expiry.timeToLiveMillis();
        var _ = millis == 0
                ? target.serverOf(key).call("PERSIST", key)
                : target.serverOf(key).call("PEXPIRE", key, millis);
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
