package io.dotkv.simulation.machine;

import io.dotkv.kernel.Actor;
import io.dotkv.storage.api.Assignment;
import io.dotkv.storage.api.AssignmentAck;
import io.dotkv.storage.api.Confirmation;
import io.dotkv.storage.api.MutationListener;
import io.dotkv.storage.api.Outcome;
import io.dotkv.storage.api.PullMessage;
import io.dotkv.storage.api.Requests;
import io.dotkv.storage.api.StampedWrite;
import io.dotkv.storage.api.Storage;
import io.dotkv.storage.api.StorageCall;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;

/**
 * The storage of a node as other nodes and its own coordination use it. It records each issued dot, and each attempt of
 * a write.
 */
final class ObservedStorage extends ForwardingStorage {
    private final SimulatedNode node;
    private final NodeProcess process;
    private final SimulationContext context;
    private final AttemptRecorder recorder;

    ObservedStorage(Storage storage, SimulatedNode node, NodeProcess process, SimulationContext context) {
        super(storage);
        this.node = node;
        this.process = process;
        this.context = context;
        this.recorder = new AttemptRecorder(node, context.attempts());
    }

    @Override
    public void mutate(Requests.Mutate request, MutationListener listener) {
        MutationListener recording = recorder.begin(request);
        real.mutate(request, new MutationListener() {
            @Override
            public void assigned(StampedWrite assignment) {
                if (process.isAlive()) {
                    recording.assigned(assignment);
                    context.issued(node, request, assignment);
                    listener.assigned(assignment);
                }
            }

            @Override
            public void ended(Outcome<Confirmation> outcome) {
                if (process.isAlive()) {
                    recording.ended(outcome);
                    listener.ended(outcome);
                }
            }
        });
    }

    /**
     * The stage of a storage fails only by a defect, which must not pass for a fault of the disk.
     */
    @Override
    protected <T> CompletionStage<Outcome<T>> answer(CompletionStage<Outcome<T>> answer) {
        return answer.whenComplete((outcome, failure) -> {
            if (failure != null) {
                context.defect("the storage of " + node.id() + " failed by a defect: " + failure);
            }
        });
    }

    @Override
    public <R> CompletionStage<Outcome<R>> call(StorageCall<R> call) {
        Consumer<Outcome<?>> recording = recorder.begin(call);
        return super.call(call).whenComplete((outcome, failure) -> {
            if (outcome != null && process.isAlive()) {
                recording.accept(outcome);
            }
            if (call instanceof Requests.Absorb(PullMessage.End end)) {
                context.mayVote(end.partition());
            } else if (call instanceof Requests.Assume(Assignment assignment)
                    && process.isAlive()
                    && outcome instanceof Outcome.Done<R>(AssignmentAck assumed)) {
                assumed(assignment, assumed);
            }
        });
    }

    private void assumed(Assignment assignment, AssignmentAck assumed) {
        Optional<Actor> own = assumed.actor();
        own.ifPresent(node::worksAs);
        assignment.held().forEach(held -> context.mayVote(held.partition()));
        String role = own.map(actor -> "actor " + actor).orElse("a replica without a boot");
        context.trace().event(node.id().name(), "works as " + role + ", without a vote in " + assumed.notVoting());
    }
}
