package io.dotkv.simulation.history;

import io.dotkv.commands.Command;
import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.Delta;
import io.dotkv.kernel.HybridTime;
import io.dotkv.kernel.Key;
import io.dotkv.kernel.Leaf;
import io.dotkv.kernel.types.LargeCollections;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** One call of a storage to run a write or a writing command, and what has become of it. */
public final class Attempt {
    /** A call without an answer has run by then, or never will. */
    private static final long LONGEST_NANOS = 15_000_000_000L;

    private final Call call;
    private final long beganNanos;
    private long endedNanos;
    private @Nullable Delta delta;

    /**
     * @param command empty for a put, delete or update
     * @param hasAsked whether a quorum had answered that it knows no earlier attempt
     * @param wallMillis the time at the storage
     * @param disk tells whether the disk of the storage still has all that it has now
     */
    public record Call(
            String requestId,
            Key key,
            Optional<Command> command,
            boolean hasAsked,
            long wallMillis,
            BooleanSupplier disk) {}

    Attempt(Call call, long nowNanos) {
        this.call = call;
        this.beganNanos = nowNanos;
        this.endedNanos = nowNanos + LONGEST_NANOS;
    }

    void ran(Delta made, long nowNanos) {
        delta = made;
        endedNanos = nowNanos;
    }

    Call call() {
        return call;
    }

    /** Its change; empty if the storage has not told whether it ran. */
    Optional<Delta> delta() {
        return Optional.ofNullable(delta);
    }

    /** Those of its command. */
    public List<Bytes> arguments() {
        return call.command.map(Command::arguments).orElse(List.of());
    }

    /** Whether it can have run after this true time. */
    public boolean mayHaveRunAfter(long nanos) {
        return endedNanos >= nanos;
    }

    boolean isBefore(Attempt other) {
        return beganNanos < other.beganNanos;
    }

    /** Whether it began before another one, and the clocks have not put it first. */
    public boolean isTakenForLaterThan(Attempt other) {
        return isBefore(other) && time().compareTo(other.time()) >= 0;
    }

    private HybridTime time() {
        return delta == null ? HybridTime.ofMillis(call.wallMillis) : Leaf.newestTime(delta.leaves());
    }

    /** Whether it has replaced or removed something that another attempt has written. */
    boolean covers(Attempt other) {
        return rows().anyMatch(row -> other.rows()
                .filter(theirs -> theirs.key().equals(row.key()))
                .flatMap(theirs -> theirs.leaves().stream()
                        .filter(leaf -> theirs.events().contains(leaf.dot()) && LargeCollections.headOf(leaf) == null))
                .anyMatch(leaf -> row.context().contains(leaf.dot()) && !History.shows(row.leaves(), leaf.dot())));
    }

    /** Whether it is known to have run at a replica that had the change of another attempt. */
    boolean hasSeen(Attempt other) {
        return other.rows()
                .flatMap(theirs -> theirs.events().stream())
                .anyMatch(event -> rows().anyMatch(row -> row.context().contains(event)));
    }

    private Stream<Delta> rows() {
        return delta == null ? Stream.empty() : Stream.concat(Stream.of(delta), delta.parts().stream());
    }
}
