package io.dotkv.replication.route;

import io.dotkv.kernel.NodeId;
import io.dotkv.kernel.trace.Span;
import io.dotkv.storage.api.Confirmation;
import io.dotkv.storage.api.MutationListener;
import io.dotkv.storage.api.Outcome;
import io.dotkv.storage.api.Requests;
import io.dotkv.storage.api.StampedWrite;
import io.dotkv.storage.api.Storage;
import io.dotkv.storage.api.strict.PaxosCall;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Makes calls to a storage, each in a tracing span of its own if the request is sampled. */
public final class TracedCalls {
    private TracedCalls() {}

    /** The returned future completes after the tracing span has ended. Cancelling the future cancels the call. */
    public static <T> CompletionStage<Outcome<T>> call(
            String name, NodeId peer, Supplier<CompletionStage<Outcome<T>>> call) {
        Span parent = Span.current();
        if (!parent.isRecording()) {
            return call.get();
        }
        Span span = parent.call(name, peer);
        try (var _ = span.enter()) {
            CompletableFuture<Outcome<T>> stage = call.get().toCompletableFuture();
            CompletableFuture<Outcome<T>> after = stage.whenComplete((outcome, failure) -> end(span, outcome));
            var _ = after.whenComplete((outcome, failure) -> {
                if (after.isCancelled()) {
                    span.fail("CANCELLED");
                    stage.cancel(false);
                }
            });
            return after;
        }
    }

    static void mutate(NodeId peer, Storage storage, Requests.Mutate request, MutationListener listener) {
        Span span = Span.current().call("mutate", peer);
        try (var _ = span.enter()) {
            storage.mutate(request, span.isRecording() ? new Ending(span, listener) : listener);
        }
    }

    static String nameOf(PaxosCall call) {
        return switch (call.step()) {
            case PaxosCall.Prepare _ -> "prepare";
            case PaxosCall.Propose _ -> "propose";
            case PaxosCall.Accept _ -> "accept";
            case PaxosCall.Drain _ -> "drain";
            case PaxosCall.Remove _ -> "remove";
            case PaxosCall.Await _ -> "await";
        };
    }

    private static void end(Span span, @Nullable Outcome<?> outcome) {
        switch (outcome) {
            case Outcome.Done<?> _ -> span.end();
            case Outcome.Refused<?> refused ->
                span.fail(refused.refusal().reason().name());
            case Outcome.Unknown<?> _ -> span.fail("UNKNOWN");
            case null -> span.fail("INTERNAL");
        }
    }

    private record Ending(Span span, MutationListener listener) implements MutationListener {
        @Override
        public void assigned(StampedWrite assignment) {
            listener.assigned(assignment);
        }

        @Override
        public void ended(Outcome<Confirmation> outcome) {
            end(span, outcome);
            listener.ended(outcome);
        }

        @Override
        public boolean isGivenUp() {
            return listener.isGivenUp();
        }
    }
}
