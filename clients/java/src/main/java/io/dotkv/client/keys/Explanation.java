package io.dotkv.client.keys;

import io.dotkv.client.data.DataType;
import java.util.List;
import java.util.Optional;

/**
 * What each replica has of one key. It is meant for people: the wording of its texts can change.
 *
 * @param <V> the type of values
 * @param partition the number of the key's partition
 * @param replicas in the order of the layout
 * @param values the plain values of all replicas, newest first: at most 100, with about 1 MiB
 * @param unlistedValues how many older values are not listed
 * @param types the data types that any replica has besides
 * @param findings what is missing where and why, and the reason for siblings
 */
public record Explanation<V>(
        int partition,
        List<Replica> replicas,
        List<Placement<V>> values,
        int unlistedValues,
        List<DataType> types,
        List<String> findings) {

    /**
     * One replica of the key.
     *
     * @param node the name of its node
     * @param state what it has; empty if the node did not answer
     * @param trouble why the node did not answer; empty if it did
     */
    public record Replica(String node, Optional<State> state, Optional<String> trouble) {}

    /**
     * What a replica has of the key.
     *
     * @param votes whether it takes part in quorums; it does not while it catches up
     * @param isFound whether it has a plain value or a data type
     * @param values the number of its plain values
     * @param valueBytes their total size
     * @param dots the dots of the newest of them, at most 100
     * @param parts the number of its set elements, map fields and counter shares
     */
    public record State(boolean votes, boolean isFound, int values, long valueBytes, List<String> dots, int parts) {}

    /**
     * One plain value, and the nodes that have it.
     *
     * @param <V> the type of the value
     * @param stored the value with its time and dot
     * @param valueBytes its size
     * @param takenBy the node that coordinated its write
     * @param on the nodes that have it
     * @param replacedOn the nodes that know that it was replaced or deleted; with any, the value is outdated
     * @param missingOn the nodes that its write has not reached
     * @param concurrentWith the dots of the listed current values that are concurrent with it
     */
    public record Placement<V>(
            StoredValue<V> stored,
            long valueBytes,
            String takenBy,
            List<String> on,
            List<String> replacedOn,
            List<String> missingOn,
            List<String> concurrentWith) {}
}
