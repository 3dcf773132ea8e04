package io.dotkv.replication.coordinate;

import io.dotkv.kernel.NodeId;
import io.dotkv.kernel.Row;
import io.dotkv.replication.api.Operation;
import io.dotkv.replication.api.PlainValues;
import io.dotkv.replication.api.Result;
import io.dotkv.replication.route.FailureMessages;
import io.dotkv.replication.route.Topology;
import java.util.List;

/** The join of what these nodes have of a row. */
public record JoinedRow(Row row, List<NodeId> answeredBy) {

    /** Without the leaves that have expired. */
    public JoinedRow liveAt(long wallMillis) {
        return new JoinedRow(row.liveAt(wallMillis), answeredBy);
    }

    /** The plain values, as many of them as the answer may have. */
    public Result<PlainValues> values(Operation.Read read, Topology topology) {
        PlainView whole = PlainView.of(row);
        if (read.portion().isTooSmallFor(whole.values())) {
            return new Result.NotApplied<>(FailureMessages.answerTooLarge(
                    FailureMessages.subject(read),
                    read.portion().of(whole.values()),
                    read.portion().bytes()));
        }
        PlainView part = whole.within(read.portion());
        return new Result.Done<>(new PlainValues(
                part.values(),
                part.types(),
                topology.tokens().context(topology.partitionOf(read.key()), part.context(), row.leaves()),
                answeredBy,
                part.dotsLeftOut()));
    }
}
