package io.dotkv.replication.coordinate;

import com.google.common.collect.Iterables;
import io.dotkv.kernel.PartitionId;
import io.dotkv.replication.api.Operation;
import io.dotkv.replication.route.Candidates;
import io.dotkv.replication.route.TokenCodec;
import io.dotkv.storage.api.Confirmation;
import io.dotkv.storage.api.Outcome;
import io.dotkv.storage.api.StampedWrite;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Both cores of a put, joined as their shells join them. Its effects are those that reach replicas and the client. */
final class WholeWrite {

    private final WriteCoordination coordination;
    private final Candidates candidates;
    private final long version;
    private @Nullable DeltaSpread spread;
    private int origin;

    WholeWrite(Operation.Write write, Candidates candidates, PartitionId partition, TokenCodec tokens, long version) {
        this.coordination = new WriteCoordination(write, candidates, partition, tokens);
        this.candidates = candidates;
        this.version = version;
    }

    List<Object> start() {
        return List.copyOf(coordination.start());
    }

    List<Object> assigned(StampedWrite made) {
        long reachable = beginSpread(made).reachable();
        return passOn(spread().start(origin, reachable));
    }

    /** Begins a later round of a write that has its dot. */
    List<Object> round(StampedWrite made, Function<DeltaSpread, List<SpreadEffect>> first) {
        var _ = beginSpread(made);
        return passOn(first.apply(spread()));
    }

    private WriteEffect.Spread beginSpread(StampedWrite made) {
        WriteEffect.Spread effect = (WriteEffect.Spread) Iterables.getOnlyElement(coordination.assigned(made));
        origin = effect.origin();
        spread = new DeltaSpread(
                new SpreadRequest(
                        made, candidates.level(), "id-1", 1000, SpreadRequest.OnFailure.REPORT, () -> "The put"),
                candidates,
                version,
                0);
        return effect;
    }

    List<Object> ended(Outcome<Confirmation> outcome) {
        return spread == null ? List.copyOf(coordination.ended(outcome)) : applied(origin, outcome);
    }

    List<Object> applied(int replica, Outcome<Confirmation> outcome) {
        return passOn(spread().applied(replica, outcome));
    }

    List<Object> kept(int replica, Outcome<Long> outcome) {
        return passOn(spread().kept(replica, outcome));
    }

    List<Object> expired() {
        return spread == null ? List.copyOf(coordination.expired()) : passOn(spread.expired());
    }

    DeltaSpread spread() {
        return Objects.requireNonNull(spread);
    }

    private List<Object> passOn(List<SpreadEffect> effects) {
        List<Object> all = new ArrayList<>();
        for (SpreadEffect effect : effects) {
            all.addAll(effect instanceof SpreadEffect.End end ? coordination.spread(end.result()) : List.of(effect));
        }
        return all;
    }
}
