package io.dotkv.simulation.machine;

/** What keeps the data of the nodes of a run. */
public enum SimulatedEngine {
    /** A map that loses whole unsynced batches. It has no files, and is the fastest. */
    MODEL,

    /** The real journal, memtables and event files, in front of such a map, which stands for the default engine. */
    JOURNAL,

    /** The same in front of the real log engine. */
    LOG
}
