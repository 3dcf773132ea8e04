package io.dotkv.storage.api.engine;

/** Why an engine {@linkplain Engine#keepCopy keeps a copy} of its data. */
public enum CopyReason {
    /** Outdated replicas are about to be emptied. No copy is made while an earlier one of this kind is there. */
    OUTDATED,
    /** Damaged partitions are about to be left out. A copy is always made: no other node may have their rows. */
    DAMAGED
}
