package io.dotkv.simulation.history;

import io.dotkv.commands.Command;
import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.Delta;
import io.dotkv.kernel.Key;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The attempts of all writes and commands that have run, or may have. A check judges what clients have seen, and looks
 * here only to find out whether an {@link Excuse} applies.
 */
public final class Attempts {
    private final LongSupplier nowNanos;
    private final Map<Key, Map<String, List<Attempt>>> byKey = new TreeMap<>();
    /** The commands whose changes have become part of a later write, and so have no delta. */
    private final List<Command> folded = new ArrayList<>();

    private final WriteNames names = new WriteNames();
    private final Excuses excuses = new Excuses();

    public Attempts(LongSupplier nowNanos) {
        this.nowNanos = nowNanos;
    }

    public WriteNames names() {
        return names;
    }

    public Excuses excuses() {
        return excuses;
    }

    /** A storage is asked to run a write. */
    public Attempt begin(Attempt.Call call) {
        Attempt attempt = new Attempt(call, nowNanos.getAsLong());
        byKey.computeIfAbsent(call.key(), _ -> new LinkedHashMap<>())
                .computeIfAbsent(call.requestId(), _ -> new ArrayList<>(1))
                .add(attempt);
        return attempt;
    }

    /** @param made its change, which may repeat that of an earlier attempt; null if it has surely made none */
    public void end(Attempt attempt, @Nullable Delta made) {
        List<Attempt> all = of(attempt.call().key(), attempt.call().requestId());
        if (made == null
                || all.stream()
                        .flatMap(other -> other.delta().stream())
                        .anyMatch(earlier -> earlier.events().equals(made.events()))) {
            all.remove(attempt);
        } else {
            attempt.ran(made, nowNanos.getAsLong());
        }
    }

    /** A command has changed its key as part of a later write. Only {@link #count} tells of it from now on. */
    public void endFolded(Attempt attempt) {
        end(attempt, null);
        attempt.call().command().ifPresent(folded::add);
    }

    private List<Attempt> of(Key key, String requestId) {
        return byKey.getOrDefault(key, Map.of()).getOrDefault(requestId, new ArrayList<>());
    }

    /** The attempts of each write of a key, in the order of their calls. */
    public List<List<Attempt>> of(Key key) {
        return byKey.getOrDefault(key, Map.of()).values().stream()
                .filter(write -> !write.isEmpty())
                .toList();
    }

    /** How many attempts of some commands have run, or may have. */
    public long count(Key key, Predicate<Command> isMeant) {
        return of(key, isMeant).size()
                + folded.stream()
                        .filter(each -> each.key().equals(key) && isMeant.test(each))
                        .count();
    }

    /** How many of those lacked the change of an earlier one. */
    public long countBlind(Key key, Predicate<Command> isMeant) {
        List<Attempt> all = of(key, isMeant);
        return all.stream()
                .filter(later -> all.stream().anyMatch(earlier -> earlier.isBefore(later) && !later.hasSeen(earlier)))
                .count();
    }

    private List<Attempt> of(Key key, Predicate<Command> isMeant) {
        return of(key).stream()
                .flatMap(List::stream)
                .filter(attempt -> attempt.call().command().filter(isMeant).isPresent())
                .toList();
    }

    /** Whether the name of a recorded event is lost. */
    public boolean hasLostName(IssuedDot issue) {
        return of(issue.key(), issue.requestId()).stream()
                .filter(attempt -> attempt.delta()
                        .filter(made -> made.events().contains(issue.dot()))
                        .isPresent())
                .anyMatch(this::hasLostName);
    }

    private boolean hasLostName(Attempt attempt) {
        Attempt.Call call = attempt.call();
        return attempt.delta()
                .map(made -> made.events().getFirst().actor())
                .filter(actor -> names.wasStored(call.requestId(), call.key(), actor))
                .map(actor -> !names.isKept(call.requestId(), call.key(), actor))
                .orElseGet(() -> !call.disk().getAsBoolean());
    }

    /** An excuse for each time that an addition may count beyond the first. */
    public List<Excuse> surplusOf(Key key, String requestId) {
        List<Attempt> all = of(key, requestId);
        return all.size() < 2
                ? List.of()
                : Stream.concat(
                                all.stream().filter(this::hasLostName).map(_ -> Excuse.LOST_NAME),
                                Stream.ofNullable(names.differInRows(requestId, key) ? Excuse.OTHER_ROW : null))
                        .limit(all.size() - 1)
                        .toList();
    }

    /** The same for all commands like this one. */
    public List<Excuse> surplusOf(Command command) {
        return of(command.key()).stream()
                .map(write -> write.getFirst().call())
                .filter(call -> call.command().equals(Optional.of(command)))
                .flatMap(call -> surplusOf(call.key(), call.requestId()).stream())
                .toList();
    }

    /**
     * Whether an element may be back although a command has removed it, and notes the excuse.
     *
     * @param element an argument of the first command that has it, which has added it
     */
    public boolean excusesReturn(Key key, String element) {
        return note(whyBack(key, element).filter(excuse -> excuse != Excuse.REPLACED_MORE), key, element);
    }

    /** The same for a string. Unlike a new element, it replaces other values. */
    public boolean excusesReturnOfString(Key key, String value) {
        return note(whyBack(key, value), key, value);
    }

    private boolean note(Optional<Excuse> excuse, Key key, String value) {
        excuse.ifPresent(found -> excuses.use(found, key + " " + value));
        return excuse.isPresent();
    }

    private Optional<Excuse> whyBack(Key key, String value) {
        List<List<Attempt>> writes = of(key);
        List<List<Attempt>> naming = writes.stream()
                .filter(write -> write.getFirst().arguments().contains(Bytes.utf8(value)))
                .toList();
        if (naming.isEmpty() || naming.getFirst().size() < 2) {
            return Optional.empty();
        }
        List<Attempt> adding = naming.getFirst();
        if (adding.stream().anyMatch(this::hasLostName)) {
            return Optional.of(Excuse.LOST_NAME);
        }
        // The removal of an element names it, and that of a string does not.
        List<Attempt> removing = (naming.size() > 1 ? naming : writes)
                .stream()
                        .flatMap(List::stream)
                        .filter(each -> !adding.contains(each))
                        .toList();
        List<Attempt> gone = adding.stream()
                .filter(each -> removing.stream().anyMatch(removal -> removal.covers(each)))
                .toList();
        return adding.stream()
                .filter(each -> !gone.contains(each))
                .flatMap(staying -> whyStays(staying, gone, writes).stream())
                .min(Comparator.comparing(excuse -> excuse == Excuse.REPLACED_MORE));
    }

    private static Optional<Excuse> whyStays(Attempt staying, List<Attempt> gone, List<List<Attempt>> writes) {
        List<Attempt> outranking = gone.stream()
                .filter(each -> each.call().hasAsked() && staying.isBefore(each))
                .toList();
        if (outranking.isEmpty()) {
            return Optional.of(staying.call().hasAsked() ? Excuse.RETRY_RAN : Excuse.REPLACED_MORE);
        }
        // An attempt that has not asked ranks like the values that it has replaced.
        List<Attempt> ranking = staying.call().hasAsked()
                ? List.of(staying)
                : writes.stream()
                        .flatMap(List::stream)
                        .filter(each ->
                                each.isBefore(staying) && (staying.delta().isEmpty() || staying.covers(each)))
                        .toList();
        return outranking.stream().allMatch(retry -> ranking.stream().anyMatch(each -> each.isTakenForLaterThan(retry)))
                ? Optional.of(Excuse.WRONG_CLOCK)
                : Optional.empty();
    }
}
