package io.dotkv.storage.commit;

import io.dotkv.kernel.Actor;
import io.dotkv.kernel.Delta;
import io.dotkv.kernel.Dot;
import io.dotkv.kernel.DotSet;
import io.dotkv.storage.api.Outcome;
import io.dotkv.storage.program.StagedProgram;
import io.dotkv.storage.replica.Replica;
import io.dotkv.storage.replica.store.DamagedRowException;
import io.dotkv.storage.shard.Shard;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * Takes the rows and events of an undecided batch back at its home, so that gets and puts of its keys go on. The batch
 * still holds these keys against commands. If it is committed later, the home applies it as any replica does.
 *
 * <p>The tasks run at all shards.
 */
final class Withdrawal {
    private final BatchPorts ports;
    private final List<StagedProgram> programs;
    private final List<Blanks> blanks = new ArrayList<>();
    private final CompletableFuture<Boolean> ended = new CompletableFuture<>();

    private record Blanks(Replica replica, Shard shard, List<Delta> deltas) {}

    Withdrawal(BatchPorts ports, List<StagedProgram> programs) {
        this.ports = ports;
        this.programs = programs;
    }

    /** Only the last program of a batch can have segments. */
    void begin(Actor own) {
        ports.programs().restoreSegments(programs.getLast(), () -> withdrawAll(own));
    }

    private void withdrawAll(Actor own) {
        var _ = inTask(() -> programs.forEach(program -> withdraw(program, own)))
                .thenAccept(outcome -> {
                    if (outcome instanceof Outcome.Done) {
                        programs.forEach(ports.programs()::withdrawn);
                    }
                    ended.complete(true);
                });
    }

    private void withdraw(StagedProgram program, Actor own) {
        program.replicas().forEach((replica, shard) -> {
            blanks.add(new Blanks(replica, shard, replica.rollback().withdraw(program, own)));
            shard.alsoChanged(replica);
        });
    }

    /** The events must not come back in the same write of the engine that removes them. */
    void then(Runnable next) {
        var _ = ended.thenRun(next);
    }

    /** The batch is void. Its events come back, or the clocks would have a gap for as long as the process runs. */
    void voided(Runnable next) {
        var _ = ended.thenCompose(_ -> inTask(this::closeGap)).thenRun(next);
    }

    /** Stages the events that the clock still lacks, without an effect. */
    void closeGap() {
        for (Blanks some : blanks) {
            Replica replica = some.replica;
            for (Delta blank : some.deltas) {
                List<Dot> lacking = blank.events().stream()
                        .filter(event -> !replica.has(event))
                        .toList();
                if (!lacking.isEmpty() && !replica.isAbandoned()) {
                    apply(replica, new Delta(blank.key(), List.of(), DotSet.of(lacking), lacking));
                    some.shard.alsoChanged(replica);
                }
            }
        }
    }

    private void apply(Replica replica, Delta blank) {
        try {
            replica.replicatedWrites().apply(blank);
        } catch (DamagedRowException e) {
            ports.quarantine().note(e.key());
        }
    }

    private CompletionStage<Outcome<Boolean>> inTask(Runnable body) {
        RecordTask<Boolean> task = new RecordTask<>(ports.state(), ports.held(), () -> {
            body.run();
            return Outcome.done(true);
        });
        ports.programs().rounds().insist(task);
        return task.answer();
    }
}
