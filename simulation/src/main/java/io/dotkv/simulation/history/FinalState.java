package io.dotkv.simulation.history;

import io.dotkv.cluster.api.ClusterView;
import io.dotkv.kernel.DotSet;
import io.dotkv.kernel.Key;
import io.dotkv.kernel.NodeId;
import io.dotkv.kernel.PartitionId;
import io.dotkv.kernel.Row;
import io.dotkv.replication.api.ReplicationStatus;
import io.dotkv.storage.api.Digests;
import java.util.List;
import java.util.Map;

/**
 * The state of the cluster at the end of a run: the view of each node and the contents of each replica.
 *
 * @param views of the nodes that run and are no former members, by node, in order of name
 * @param unready what is not as it should be, in words
 * @param digests of the replicas that vote, each under its own clock, if they were asked for
 * @param scrubs what each of these nodes has done about damage, by node
 */
public record FinalState(
        Map<NodeId, ClusterView> views,
        List<ReplicaState> replicas,
        List<String> unready,
        List<ReplicaDigests> digests,
        Map<NodeId, ReplicationStatus.Care> scrubs) {
    /** The digests of all rows of one replica. There are several ranges only if one call cannot read all rows. */
    public record ReplicaDigests(NodeId node, PartitionId partition, List<Digests.Range> ranges) {}

    /** One replica: its clock, and its rows as it exports them, in order of key. */
    public record ReplicaState(NodeId node, PartitionId partition, DotSet clock, boolean voting, Map<Key, Row> rows) {
        public Row row(Key key) {
            return rows.getOrDefault(key, new Row(List.of(), clock.base()));
        }
    }
}
