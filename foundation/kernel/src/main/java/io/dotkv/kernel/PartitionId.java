package io.dotkv.kernel;

/** The number of a partition, one of the fixed parts of the key space, from 0. */
public record PartitionId(int number) implements Comparable<PartitionId> {
    /** The largest number of partitions a cluster can have. */
    public static final int MAX_PARTITIONS = 65_536;

    /** The most replicas that a partition can have. */
    public static final int MAX_REPLICAS = 15;

    public PartitionId {
        if (number < 0 || number >= MAX_PARTITIONS) {
            throw new IllegalArgumentException("no such partition: " + number);
        }
    }

    @Override
    public int compareTo(PartitionId other) {
        return Integer.compare(number, other.number);
    }

    @Override
    public String toString() {
        return Integer.toString(number);
    }
}
