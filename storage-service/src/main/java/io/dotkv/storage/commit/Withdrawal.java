package io.dotkv.storage.commit;

import io.dotkv.kernel.Actor;
import io.dotkv.kernel.Delta;
import io.dotkv.kernel.Dot;
import io.dotkv.kernel.DotSet;
import io.dotkv.storage.api.Outcome;
import io.dotkv.storage.program.StagedProgram;
import io.dotkv.storage.replica.Replica;
import io.dotkv.storage.replica.store.DamagedRowException;
import java.util.LinkedHashMap;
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
    private final StagedProgram program;
    private final LinkedHashMap<Replica, List<Delta>> blanks = new LinkedHashMap<>();
    private final CompletableFuture<Boolean> ended = new CompletableFuture<>();

    Withdrawal(BatchPorts ports, StagedProgram program) {
        this.ports = ports;
        this.program = program;
    }

    void begin(Actor own) {
        var _ = inTask(() -> program.replicas().forEach((replica, shard) -> {
                    blanks.put(replica, replica.rollback().withdraw(program, own));
                    shard.alsoChanged(replica);
                }))
                .thenAccept(outcome -> {
                    if (outcome instanceof Outcome.Done) {
                        ports.programs().withdrawn(program);
                    }
                    ended.complete(true);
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
        program.replicas().forEach((replica, shard) -> {
            for (Delta blank : blanks.getOrDefault(replica, List.of())) {
                List<Dot> lacking = blank.events().stream().filter(event -> !replica.has(event)).toList();
                if (!lacking.isEmpty() && !replica.isAbandoned()) {
                    apply(replica, new Delta(blank.key(), List.of(), DotSet.of(lacking), lacking));
                    shard.alsoChanged(replica);
                }
            }
        });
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
