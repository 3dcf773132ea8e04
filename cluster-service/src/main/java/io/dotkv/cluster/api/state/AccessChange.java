package io.dotkv.cluster.api.state;

/** Replaces the access policy of the revision before. With the current policy, it confirms that this is the newest. */
public record AccessChange(AccessRecord wanted) implements StateChange {
    @Override
    public Outcome apply(ClusterState state) {
        if (state.access().equals(wanted)) {
            return new Outcome.Changed(state, 0);
        }
        return state.access().revision() == wanted.revision() - 1
                ? new Outcome.Changed(state.with(wanted), 0)
                : new Outcome.Refused(Refusal.STALE, "the access policy has changed in the meantime");
    }
}
