package io.dotkv.replication.coordinate;

import io.dotkv.kernel.NodeId;
import io.dotkv.kernel.Row;
import io.dotkv.kernel.encoding.MalformedException;
import io.dotkv.kernel.types.Content;
import io.dotkv.replication.api.ContentResult;
import io.dotkv.replication.api.Failure;
import io.dotkv.replication.api.Operation;
import io.dotkv.replication.api.ReadResult;
import io.dotkv.replication.route.FailureMessages;
import io.dotkv.replication.route.Topology;
import java.util.List;

/** The result of the read of a row. */
public sealed interface RowResult {
    /** The join of what these nodes have. */
    record Joined(Row row, List<NodeId> answeredBy) implements RowResult {
        /** The plain values, as many of them as the answer may have. */
        public ReadResult values(Operation.Read read, Topology topology) {
            PlainView whole = PlainView.of(row);
            if (read.portion().isTooSmallFor(whole.values())) {
                return new ReadResult.Failed(FailureMessages.answerTooLarge(
                        FailureMessages.subject(read),
                        read.portion().of(whole.values()),
                        read.portion().bytes()));
            }
            PlainView part = whole.within(read.portion());
            return new ReadResult.Answered(
                    part.values(),
                    part.types(),
                    topology.tokens().context(topology.partitionOf(read.key()), part.context()),
                    answeredBy,
                    part.dotsLeftOut());
        }

        /** Everything under the key. */
        public ContentResult content(Operation.Read read) {
            try {
                return new ContentResult.Answered(Content.of(row.leaves()), answeredBy);
            } catch (MalformedException e) {
                return new ContentResult.Failed(
                        FailureMessages.unknownType(FailureMessages.subject(read), String.valueOf(e.getMessage())));
            }
        }
    }

    /** Nothing was read. */
    record Failed(Failure failure) implements RowResult {}
}
