package io.dotkv.cluster.api;

import io.dotkv.cluster.api.state.StateChange.Refusal;
import java.util.Optional;

/** A change of the agreed state was not made, or its outcome is unknown. The message is a sentence for people. */
public final class NotAgreedException extends RuntimeException {
    private final ProposalOutcome decision;

    public NotAgreedException(ProposalOutcome decision, String sentence) {
        super(sentence);
        this.decision = decision;
    }

    /** Why it was refused; empty when no majority of the acceptors has answered. */
    public Optional<Refusal> refusal() {
        return decision instanceof ProposalOutcome.Refused refused ? Optional.of(refused.reason()) : Optional.empty();
    }

    /** Whether it may have taken effect, or may do so later. */
    public boolean mayTakeEffect() {
        return decision instanceof ProposalOutcome.Undecided undecided && undecided.mayTakeEffect();
    }
}
