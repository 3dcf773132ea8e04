package io.dotkv.storage.api;

import io.dotkv.kernel.Delta;
import io.dotkv.kernel.Dot;
import io.dotkv.kernel.Key;

/** Names the write of a command by its key and the first event of its delta. */
public record KeyDot(Key key, Dot dot) {
    public static KeyDot of(Delta write) {
        return new KeyDot(write.key(), write.events().getFirst());
    }
}
