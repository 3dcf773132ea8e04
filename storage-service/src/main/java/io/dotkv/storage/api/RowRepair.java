package io.dotkv.storage.api;

/** The result of the repair of a damaged row. */
public enum RowRepair {
    /** It was replaced. */
    REPLACED,
    /** It can be read: it was not damaged, or a write has replaced it. */
    READABLE,
    /** It was left as it is: this replica knows events, perhaps of this key, that the others do not know yet. */
    EVENTS_MISSING
}
