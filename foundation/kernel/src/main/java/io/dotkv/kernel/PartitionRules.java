package io.dotkv.kernel;

import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * The {@link PartitionRule} of each database.
 *
 * @param bits the ordinal of each rule in two bits, with database 0 in the lowest. Nodes store and send this form
 */
public record PartitionRules(int bits) {
    private static final PartitionRule[] RULES = PartitionRule.values();
    private static final int LOW_BITS = 0x55555555;

    /** The rules of a cluster that has never been given any. */
    public static final PartitionRules BY_KEY = all(PartitionRule.KEY);

    public PartitionRules {
        if ((bits & (bits >>> 1) & LOW_BITS) != 0) {
            throw new IllegalArgumentException("a database has an unknown rule of partitioning");
        }
    }

    /** The same rule for every database. */
    @SuppressWarnings("EnumOrdinal")
    public static PartitionRules all(PartitionRule rule) {
        return new PartitionRules(rule.ordinal() * LOW_BITS);
    }

    public PartitionRule of(int database) {
        return RULES[(bits >>> (2 * database)) & 3];
    }

    /** These rules with another one for a database. */
    public PartitionRules with(int database, PartitionRule rule) {
        if (database < 0 || database >= DatabaseKeys.COUNT) {
            throw new IllegalArgumentException("a database is 0 to " + (DatabaseKeys.COUNT - 1) + ", not " + database);
        }
        int mask = 3 << (2 * database);
        return new PartitionRules((bits & ~mask) | (all(rule).bits & mask));
    }

    /** As {@code --partition-by} takes them: the rule of the last database, and then the databases that differ. */
    @Override
    public String toString() {
        PartitionRule usual = of(DatabaseKeys.COUNT - 1);
        return IntStream.range(0, DatabaseKeys.COUNT)
                .filter(database -> of(database) != usual)
                .mapToObj(database -> "," + database + "=" + of(database))
                .collect(Collectors.joining("", usual.toString(), ""));
    }
}
