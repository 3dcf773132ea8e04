package io.dotkv.storage.grpc;

import io.dotkv.storage.api.Confirmation;
import io.dotkv.storage.api.MutationListener;
import io.dotkv.storage.api.Outcome;
import io.dotkv.storage.api.StampedWrite;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;

/** What a listener of a mutation heard, in order: assignments and outcomes. */
final class Heard implements MutationListener {
    private final List<Object> events = Collections.synchronizedList(new ArrayList<>());
    /** Whether nobody waits for the mutation any more. */
    volatile boolean isGivenUp;

    List<Object> events() {
        return List.copyOf(events);
    }

    @Override
    public void assigned(StampedWrite assignment) {
        events.add(assignment);
    }

    @Override
    public void ended(Outcome<Confirmation> outcome) {
        events.add(outcome);
    }

    @Override
    public boolean isGivenUp() {
        return isGivenUp;
    }
}
