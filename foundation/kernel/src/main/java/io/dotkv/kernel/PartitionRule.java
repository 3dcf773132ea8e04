package io.dotkv.kernel;

import java.util.Locale;

/** How the keys of a database are assigned to partitions. A stored rule is its ordinal, so a new one goes last. */
public enum PartitionRule {
    /** The hash of the whole stored key decides. */
    KEY,
    /** The {@linkplain RedisSlots hash slot} of the name decides, so keys with one tag share a partition. */
    SLOT,
    /** All keys of the database share one partition. */
    DATABASE;

    /** @throws IllegalArgumentException if no rule has this name */
    public static PartitionRule named(String name) {
        for (PartitionRule rule : values()) {
            if (rule.toString().equals(name)) {
                return rule;
            }
        }
        throw new IllegalArgumentException("a database is partitioned by key, slot or database, not by '" + name + "'");
    }

    /** The name that operators use. */
    @Override
    public String toString() {
        return name().toLowerCase(Locale.ROOT);
    }
}
