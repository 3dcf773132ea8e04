package io.dotkv.cluster.api.state;

/**
 * A proposed change of the agreed state: a pure function from the current state to the next one, or to a named refusal.
 * The same wish may be applied twice, because a proposer that got no answer tries again; so each is idempotent by what
 * it asks for, and each says which state of its subject it starts from, so that one which comes late does no harm.
 */
public sealed interface StateChange
        permits MemberChange,
                BootChange,
                AcceptorChange,
                LayoutChange,
                RegionChange,
                RetirementChange,
                AccessChange,
                SettingsChange,
                DatabaseChange,
                RuleChange,
                StateChange.Nothing {
    /** What comes of it. Nothing but the state and the wish decides. */
    Outcome apply(ClusterState state);

    /** What comes of a change. */
    sealed interface Outcome {
        /** The same with another answer, if it took effect. */
        default Outcome answering(int answer) {
            return this instanceof Changed changed ? new Changed(changed.state, answer) : this;
        }

        /**
         * It took effect, or had taken effect before.
         *
         * @param state the state after
         * @param answer the node number for a join, the boot number for a boot, 0 for others
         */
        record Changed(ClusterState state, int answer) implements Outcome {}

        /**
         * It cannot take effect on this state.
         *
         * @param sentence for people: why, and what to do
         */
        record Refused(Refusal reason, String sentence) implements Outcome {}
    }

    /** Why a change is refused. */
    enum Refusal {
        /** No member of that name. */
        NOT_A_MEMBER,
        /** The member has another instance: its disk was lost since, or it is another node. */
        OTHER_INSTANCE,
        /** This life of the node has left or was removed, for ever. */
        DEPARTED,
        /** Another node has the name. */
        NAME_TAKEN,
        /** A node of that name has gone, and the layout still names it. */
        STILL_PLACED,
        /** The wish starts from a state that is no more. */
        STALE,
        /** No room for one more. */
        FULL,
        /** The last one cannot go. */
        LAST,
        /** What is to be changed is being changed already, or is in another phase of that. */
        BUSY,
        /** What is wished for makes no sense in this cluster. */
        UNFIT
    }

    /** No change; what it is applied to is the newest state. */
    record Nothing() implements StateChange {
        @Override
        public Outcome apply(ClusterState state) {
            return new Outcome.Changed(state, 0);
        }
    }
}
