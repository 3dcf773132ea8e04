package io.dotkv.storage.api;

import io.dotkv.kernel.NodeId;

/** What keeps a storage from giving a database another rule of partitioning. */
public enum Remains {
    NOTHING("has nothing of the database"),
    OLD_LAYOUT("has not yet got the newest layout"),
    KEYS("has keys of the database"),
    DELETED_KEYS("has not yet freed the deleted keys of the database"),
    PROGRAMS("has a script or transaction of the database that has not ended"),
    HINTS("keeps writes for other nodes"),
    PARTITIONS("is still catching up, or handing partitions over");

    private final String predicate;

    Remains(String predicate) {
        this.predicate = predicate;
    }

    /** In words for an operator. */
    public String at(NodeId node) {
        return "node " + node + " " + predicate;
    }
}
