package io.dotkv.storage.api;

import io.dotkv.kernel.Delta;
import io.dotkv.kernel.Dot;
import io.dotkv.kernel.Key;

/** Names an atomic program by the key and the first event of the first write that its coordinator knows. */
public record ProgramId(Key key, Dot event) {
    public static ProgramId of(Delta firstWrite) {
        return new ProgramId(firstWrite.key(), firstWrite.events().getFirst());
    }
}
