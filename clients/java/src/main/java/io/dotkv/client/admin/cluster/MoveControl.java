package io.dotkv.client.admin.cluster;

import io.dotkv.proto.cluster.v1.ControlMovesRequest;

/** A change of how partitions move, see {@link ClusterAdmin#controlMoves}. Immutable. */
public final class MoveControl {
    /** Neither pauses nor resumes; for {@link #withBytesPerSecond}. */
    public static final MoveControl KEEP = new MoveControl(ControlMovesRequest.newBuilder());

    /** New replicas copy no data, and no further partition starts to move. */
    public static final MoveControl PAUSE =
            new MoveControl(ControlMovesRequest.newBuilder().setPaused(true));

    /** Moves go on. */
    public static final MoveControl RESUME =
            new MoveControl(ControlMovesRequest.newBuilder().setPaused(false));

    /** Partitions stay with their previous replicas, and moves are paused. */
    public static final MoveControl ABORT =
            new MoveControl(ControlMovesRequest.newBuilder().setAbort(true));

    private final ControlMovesRequest request;

    private MoveControl(ControlMovesRequest.Builder request) {
        this.request = request.build();
    }

    /** Also limits what each node copies: to at least 1,000,000 bytes per second, or 0 for no limit. */
    public MoveControl withBytesPerSecond(long bytesPerSecond) {
        if (bytesPerSecond < 0) {
            throw new IllegalArgumentException("the limit is negative: " + bytesPerSecond);
        }
        return new MoveControl(request.toBuilder().setBytesPerSecond(bytesPerSecond));
    }

    ControlMovesRequest request() {
        return request;
    }

    /**
     * How partitions move after the change.
     *
     * @param isPaused whether the moves are paused
     * @param bytesPerSecond the most that each node copies; 0 for no limit
     * @param aborted how many moves were aborted
     * @param moving how many partitions move
     */
    public record Result(boolean isPaused, long bytesPerSecond, int aborted, int moving) {}
}
