package io.dotkv.simulation.takeover;

import io.dotkv.replication.route.UnreachableStorage;
import io.dotkv.storage.api.BatchCall;
import io.dotkv.storage.api.HomeCall;
import io.dotkv.storage.api.Outcome;
import io.dotkv.storage.api.PullMessage;
import io.dotkv.storage.api.Refusal;
import io.dotkv.storage.api.Requests;
import io.dotkv.storage.api.StorageCall;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;

/** The storage of one node, as a process reaches it. Messages can be lost, late and out of order. */
final class ModelLink extends UnreachableStorage {
    private final ModelProcess from;
    private final ModelNode to;
    private final TakeoverWorld world;

    ModelLink(ModelProcess from, ModelNode to) {
        super(to.name());
        this.from = from;
        this.to = to;
        this.world = to.world;
    }

    @Override
    public boolean isInProcess() {
        return from.node.equals(to);
    }

    @Override
    public boolean isReachable() {
        return to.process != null;
    }

    @Override
    public boolean isSilent() {
        return isNoticed(to.pause) || isNoticed(to.cuts[from.node.number]) || isNoticed(from.node.cuts[to.number]);
    }

    private boolean isNoticed(ModelNode.Span span) {
        return span.hasLasted(world.odds.silenceNanos, world.nowNanos());
    }

    @Override
    public <R> CompletionStage<Outcome<R>> call(StorageCall<R> call) {
        if (call instanceof BatchCall.Take || call instanceof BatchCall.ListHeld) {
            return from.storage.call(call);
        }
        return send(call, target -> {
            if (call instanceof BatchCall && to.isDeaf && !isInProcess()) {
                return CompletableFuture.completedFuture(Outcome.unknown("lost"));
            } else if (call instanceof BatchCall) {
                world.faults.aimAt(from.node, to);
            }
            return target.storage.call(call);
        });
    }

    @Override
    public CompletionStage<Outcome<Integer>> pull(Requests.Pull pull, Function<PullMessage, CompletionStage<?>> taker) {
        return send(pull, target -> target.storage.pulls.donate(pull)).thenCompose(outcome -> {
            CompletionStage<?> taken = ModelStorage.done(true);
            if (outcome instanceof Outcome.Done<List<PullMessage>>(List<PullMessage> messages)) {
                for (PullMessage message : messages) {
                    taken = taken.thenCompose(_ -> taker.apply(message));
                }
            }
            return taken.thenApply(_ -> outcome.map(List::size));
        });
    }

    /** @param subject names the call in the trace */
    <R> CompletionStage<Outcome<R>> send(Object subject, Function<ModelProcess, CompletionStage<Outcome<R>>> work) {
        ModelProcess target = to.process;
        if (target == null) {
            return ModelStorage.refused(Refusal.Reason.UNREACHABLE);
        }
        CompletableFuture<Outcome<R>> answer = new CompletableFuture<>();
        Runnable broken = () ->
                from.scheduler.schedule(() -> answer.complete(Outcome.unknown("broken")), world.odds.latencyNanos());
        target.unanswered.add(broken);
        boolean isAboutBatches = subject instanceof BatchCall;
        carry(from, target, isAboutBatches && to.straggles, broken, () -> {
            world.trace(() -> from.node.name() + " > " + to.name() + " " + describe(subject));
            world.then(work.apply(target), outcome -> {
                target.unanswered.remove(broken);
                carry(
                        target,
                        from,
                        from.node.straggles && !(subject instanceof HomeCall) && world.odds.oneIn(4),
                        broken,
                        () -> {
                            world.trace(() -> from.node.name() + " < " + to.name() + " "
                                    + subject.getClass().getSimpleName() + " " + outcome);
                            answer.complete(outcome);
                        });
            });
        });
        return answer;
    }

    private static String describe(Object subject) {
        return subject instanceof BatchCall.Replicate call && call.batch() != null
                ? call + " " + call.batch().header()
                : subject.toString();
    }

    private void carry(
            ModelProcess sender, ModelProcess receiver, boolean straggles, Runnable broken, Runnable arrival) {
        Odds odds = world.odds;
        long cutNanos = Math.max(0, sender.node.cuts[receiver.node.number].untilNanos() - world.nowNanos());
        if (isInProcess()) {
            receiver.scheduler.execute(arrival);
        } else if (straggles && odds.strikes(odds.straggling)) {
            if (odds.oneIn(2)) {
                world.time.schedule(broken, odds.anyNanos());
            } else {
                receiver.scheduler.schedule(arrival, cutNanos + odds.anyNanos());
            }
        } else if (odds.strikes(odds.losses) || (cutNanos > 0 && odds.oneIn(2))) {
            world.time.schedule(broken, cutNanos);
            if (odds.oneIn(3)) {
                receiver.scheduler.schedule(arrival, cutNanos + odds.anyNanos());
            }
        } else {
            receiver.scheduler.schedule(arrival, cutNanos + odds.latencyNanos());
        }
    }
}
