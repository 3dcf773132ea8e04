package io.dotkv.replication.region;

import io.dotkv.commands.Executed;
import io.dotkv.commands.KeyRequest;
import io.dotkv.kernel.ByteBudget;
import io.dotkv.replication.api.Failure;
import io.dotkv.replication.api.Result;
import io.dotkv.replication.api.RunCommands;
import io.dotkv.replication.coordinate.RequestPorts;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.Predicate;

/**
 * The commands that wait for a closed database. They have limits of their own, so that they keep out no other requests.
 * Any thread.
 */
final class HeldCommands {

    private final RequestPorts port;
    private final ByteBudget bytes;
    private final List<Held> held = new ArrayList<>();

    private record Held(
            RunCommands operation,
            long sizeBytes,
            long untilNanos,
            CompletableFuture<Result<List<Result<Executed>>>> result) {}

    HeldCommands(RequestPorts port) {
        this.port = port;
        this.bytes = new ByteBudget(port.settings().requests().maxBytes());
    }

    /** Commands wait for three quarters of their time, so that those which then begin can also end. */
    synchronized CompletionStage<Result<List<Result<Executed>>>> hold(RunCommands operation) {
        long sizeBytes =
                operation.requests().stream().mapToLong(KeyRequest::sizeBytes).sum();
        if (port.admission().isClosed()
                || held.size() >= port.settings().requests().max()
                || !bytes.tryTake(sizeBytes)) {
            return Result.refused(closed(operation));
        }
        long untilNanos = operation.deadlineNanos()
                - (operation.deadlineNanos() - port.clock().monotonicNanos()) / 4;
        held.add(new Held(operation, sizeBytes, untilNanos, new CompletableFuture<>()));
        return held.getLast().result;
    }

    /** Begins the commands whose databases have opened, and refuses those that cannot wait any longer. */
    void look(
            Predicate<RunCommands> isOpen,
            Function<RunCommands, CompletionStage<Result<List<Result<Executed>>>>> runner) {
        long nowNanos = port.clock().monotonicNanos();
        for (Held due : take(each -> isOpen.test(each.operation)
                || nowNanos - each.untilNanos >= 0
                || port.admission().isClosed())) {
            bytes.release(due.sizeBytes);
            if (isOpen.test(due.operation) && !due.result.isCancelled()) {
                var _ = runner.apply(due.operation).thenAccept(due.result::complete);
            } else {
                due.result.complete(new Result.NotApplied<>(closed(due.operation)));
            }
        }
    }

    private synchronized List<Held> take(Predicate<Held> isDue) {
        List<Held> all = List.copyOf(held);
        List<Held> due = new ArrayList<>();
        held.clear();
        all.forEach(each -> (isDue.test(each) ? due : held).add(each));
        return due;
    }

    private static Failure closed(RunCommands operation) {
        return new Failure(
                Failure.Reason.LAYOUT_CHANGED,
                "The command was not done: the nodes are just agreeing on the region of database "
                        + DatabaseRouter.databaseOf(operation) + ". Try again.");
    }
}
