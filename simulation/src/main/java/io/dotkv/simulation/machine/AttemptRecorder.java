package io.dotkv.simulation.machine;

import io.dotkv.commands.Command;
import io.dotkv.kernel.Delta;
import io.dotkv.kernel.Key;
import io.dotkv.simulation.history.Attempt;
import io.dotkv.simulation.history.Attempts;
import io.dotkv.storage.api.Confirmation;
import io.dotkv.storage.api.Execution;
import io.dotkv.storage.api.IdentifiedWrite;
import io.dotkv.storage.api.MutationListener;
import io.dotkv.storage.api.Outcome;
import io.dotkv.storage.api.PullMessage;
import io.dotkv.storage.api.Requests;
import io.dotkv.storage.api.StampedWrite;
import io.dotkv.storage.api.StorageCall;
import io.dotkv.storage.api.WriteId;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Watches the calls to the storage of one simulated process, and records in {@link Attempts} which attempts of writes
 * the storage runs, and which write ids it stores. The checks of a simulation use that record to decide whether an
 * anomaly that clients have seen is excused.
 */
final class AttemptRecorder {
    private final SimulatedNode node;
    private final Attempts attempts;
    private final BooleanSupplier disk;
    /**
     * The writes whose ids an answer to a pull has brought without their rows, by the number of that answer. The
     * replica gets their events only with the answer's last message, so the ids count as stored only then.
     */
    private final Map<Long, List<IdentifiedWrite>> held = new TreeMap<>();

    AttemptRecorder(SimulatedNode node, Attempts attempts) {
        this.node = node;
        this.attempts = attempts;
        this.disk = node.data();
    }

    /** A listener for a mutation that begins now. */
    MutationListener begin(Requests.Mutate request) {
        Attempt attempt = begin(
                request.requestId(),
                request.key(),
                Optional.empty(),
                request.ranking().hasAsked());
        return new MutationListener() {
            private @Nullable Delta made;

            @Override
            public void assigned(StampedWrite assignment) {
                made = assignment.delta();
                attempts.end(attempt, assignment.repeated() ? null : made);
            }

            @Override
            public void ended(Outcome<Confirmation> outcome) {
                if (made == null && outcome instanceof Outcome.Refused) {
                    attempts.end(attempt, null);
                } else if (made != null && outcome instanceof Outcome.Done) {
                    stored(request.requestId(), made);
                }
            }
        };
    }

    /** A listener for the outcome of any other call that begins now. */
    Consumer<Outcome<?>> begin(StorageCall<?> call) {
        if (call instanceof Requests.Execute commands) {
            return begin(commands);
        }
        return outcome -> {
            if (outcome instanceof Outcome.Done && call instanceof Requests.Apply apply) {
                stored(apply.requestId(), apply.delta());
            } else if (outcome instanceof Outcome.Done && call instanceof Requests.ApplyAll apply) {
                apply.writes().all().forEach(write -> stored(write.requestId(), write.delta()));
            } else if (outcome instanceof Outcome.Done && call instanceof Requests.Absorb(PullMessage message)) {
                absorbed(message);
            }
        };
    }

    private Consumer<Outcome<?>> begin(Requests.Execute call) {
        Map<Integer, Attempt> begun = new TreeMap<>();
        for (int at = 0; at < call.requests().size(); at++) {
            if (call.requests().get(at) instanceof Command command && command.writes()) {
                begun.put(
                        at,
                        begin(
                                call.id().plus(at).toString(),
                                command.key(),
                                Optional.of(command),
                                call.mode().has(Requests.Execute.Option.HAS_ASKED)));
            }
        }
        return outcome -> {
            if (!(outcome instanceof Outcome.Unknown)) {
                List<?> executions = outcome instanceof Outcome.Done<?>(List<?> all) ? all : List.of();
                begun.forEach((at, attempt) ->
                        ended(attempt, at < executions.size() ? (Execution) executions.get(at) : null));
            }
        };
    }

    private Attempt begin(String requestId, Key key, Optional<Command> command, boolean hasAsked) {
        return attempts.begin(
                new Attempt.Call(requestId, key, command, hasAsked, node.clock().wallMillis(), disk));
    }

    private void ended(Attempt attempt, @Nullable Execution execution) {
        if (execution != null && execution.isFolded()) {
            attempts.endFolded(attempt);
            return;
        }
        Delta made = execution == null ? null : execution.delta();
        attempts.end(attempt, made);
        if (execution != null && made != null) {
            stored(execution.requestId(), made);
        }
    }

    private void stored(String requestId, Delta delta) {
        if (!delta.events().isEmpty()) {
            attempts.names()
                    .stored(
                            WriteId.of(requestId, delta.key()),
                            delta.events().getFirst().actor(),
                            delta.attempt(),
                            disk);
        }
    }

    private void absorbed(PullMessage message) {
        if (message instanceof PullMessage.Rows rows) {
            for (IdentifiedWrite write : rows.names()) {
                if (write.isWithoutRow()) {
                    held.computeIfAbsent(rows.answer(), _ -> new ArrayList<>()).add(write);
                } else {
                    stored(write);
                }
            }
        } else if (message instanceof PullMessage.End end && held.containsKey(end.answer())) {
            held.remove(end.answer()).forEach(this::stored);
        }
    }

    private void stored(IdentifiedWrite write) {
        attempts.names().stored(write.name().orElse(null), write.first().actor(), write.attempt(), disk);
    }
}
