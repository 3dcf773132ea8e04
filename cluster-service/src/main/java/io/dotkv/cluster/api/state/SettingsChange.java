package io.dotkv.cluster.api.state;

/** Replaces the settings of the revision before. With the current settings, it confirms that these are the newest. */
public record SettingsChange(SettingsRecord wanted) implements StateChange {
    @Override
    public Outcome apply(ClusterState state) {
        if (state.settings().equals(wanted)) {
            return new Outcome.Changed(state, 0);
        }
        return state.settings().revision() == wanted.revision() - 1
                ? new Outcome.Changed(state.with(wanted), 0)
                : new Outcome.Refused(Refusal.STALE, "the settings of the databases have changed in the meantime");
    }
}
