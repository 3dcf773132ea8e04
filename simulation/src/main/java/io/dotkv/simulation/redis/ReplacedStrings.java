package io.dotkv.simulation.redis;

import io.dotkv.kernel.Key;
import io.dotkv.kernel.ports.RandomSource;
import io.dotkv.simulation.history.Attempt;
import io.dotkv.simulation.history.Attempts;
import io.dotkv.simulation.history.Excuse;
import io.dotkv.simulation.history.History;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Strings of database 0 that are set, set with an expiry, and deleted during faults. Each value is new, and the keys
 * come into use one after the other, so that later writes do not hide a loss. In the end:
 *
 * <ul>
 *   <li>An acknowledged value has given way only to the present value, a delete or an expiring value, and that command
 *       was not over before the value was sent.
 *   <li>The present value was not refused, and no command has returned it as the one that it replaced.
 * </ul>
 */
public final class ReplacedStrings implements CommandHistory {
    private static final int CALLS_OF_KEY = 6;
    private static final String EXPIRING = "brief";

    private final History history;
    private final Attempts excusing;
    private final SortedMap<String, Register> registers = new TreeMap<>();
    private int calls;

    private static final class Write {
        /** {@link PipelineAnswer#NIL} for a delete. */
        final String value;

        final long beganNanos;
        /** A command with an unknown outcome is never over. */
        long overNanos = Long.MAX_VALUE;

        Write(String value, long beganNanos) {
            this.value = value;
            this.beganNanos = beganNanos;
        }
    }

    private static final class Register {
        /** Without those that were refused. */
        final List<Write> writes = new ArrayList<>();

        final Set<String> replaced = new TreeSet<>();
        String found = PipelineAnswer.NIL;

        /** Whether the key can be as it was found after a write of this value. */
        boolean mayEndWith(String value) {
            return value.equals(found) || value.equals(PipelineAnswer.NIL) || value.startsWith(EXPIRING);
        }
    }

    public ReplacedStrings(History history, Attempts excusing) {
        this.excusing = excusing;
        this.history = history;
    }

    @Override
    public Pipeline next(RandomSource random) {
        String key = "string" + Math.max(0, ++calls / CALLS_OF_KEY - random.nextInt(3));
        String value = "v" + calls;
        history.commanded(Key.of(key));
        return switch (random.nextInt(10)) {
            case 0 -> write(key, PipelineAnswer.NIL, "DEL " + key, false);
            case 1 -> write(key, PipelineAnswer.NIL, "GETDEL " + key, true);
            case 2 -> {
                String brief = EXPIRING + calls;
                yield write(key, brief, "SET " + key + " " + brief + " GET PX " + (1 + random.nextInt(3_000)), true);
            }
            case 3, 4, 5 -> write(key, value, "SET " + key + " " + value + " GET", true);
            default -> write(key, value, "SET " + key + " " + value, false);
        };
    }

    private Pipeline write(String key, String value, String line, boolean returnsReplaced) {
        Register register = registers.computeIfAbsent(key, _ -> new Register());
        Write write = new Write(value, history.nowNanos());
        register.writes.add(write);
        return new Pipeline(0, List.of(line), answer -> {
            switch (answer.ending()) {
                case DONE -> {
                    write.overNanos = history.nowNanos();
                    // A retry can replace the first attempt of its own command.
                    answer.values().stream()
                            .filter(old -> returnsReplaced && !old.equals(value))
                            .forEach(register.replaced::add);
                }
                case NOT_APPLIED -> register.writes.remove(write);
                case UNKNOWN -> {}
            }
        });
    }

    @Override
    public List<Pipeline> lastReads() {
        return registers.entrySet().stream()
                .map(each -> new Pipeline(
                        0,
                        List.of("GET " + each.getKey()),
                        answer -> each.getValue().found = answer.words().getFirst()))
                .toList();
    }

    @Override
    public Optional<String> violation() {
        return registers.entrySet().stream()
                .flatMap(each -> violation(Key.of(each.getKey()), each.getValue())
                        .map(how -> each.getKey() + " is " + each.getValue().found + ", " + how)
                        .stream())
                .findFirst();
    }

    private Optional<String> violation(Key key, Register register) {
        String found = register.found;
        if (!found.equals(PipelineAnswer.NIL)
                && register.writes.stream().noneMatch(write -> write.value.equals(found))) {
            return Optional.of("which was refused or never sent");
        }
        if (register.replaced.contains(found) && !excusing.excusesReturnOfString(key, found)) {
            return Optional.of("which a command has replaced");
        }
        return register.writes.stream()
                .filter(write -> write.overNanos < Long.MAX_VALUE && isLost(write, register))
                .filter(write -> !isExcused(write, key, register))
                .findFirst()
                .map(write -> "and no later command has replaced " + write.value);
    }

    private static boolean isLost(Write write, Register register) {
        return register.writes.stream()
                .noneMatch(end -> register.mayEndWith(end.value) && end.overNanos >= write.beganNanos);
    }

    private boolean isExcused(Write lost, Key key, Register register) {
        List<List<Attempt>> commands = excusing.of(key);
        List<Attempt> all = commands.stream().flatMap(List::stream).toList();
        boolean hasLateEnd = commands.stream()
                .filter(attempts -> attempts.size() > 1)
                .flatMap(List::stream)
                .anyMatch(attempt -> register.mayEndWith(valueOf(attempt)) && attempt.mayHaveRunAfter(lost.beganNanos));
        // Of concurrent values, the one that the clocks have put last wins, also if it is deleted.
        boolean isMisordered = all.stream()
                .filter(own -> valueOf(own).equals(lost.value))
                .anyMatch(own -> all.stream()
                        .anyMatch(other -> !valueOf(other).equals(lost.value) && other.isTakenForLaterThan(own)));
        if (hasLateEnd || isMisordered) {
            history.excuses().use(hasLateEnd ? Excuse.LATE_ATTEMPT : Excuse.WRONG_CLOCK, key + " " + lost.value);
            return true;
        }
        return false;
    }

    private static String valueOf(Attempt attempt) {
        return attempt.arguments().isEmpty()
                ? PipelineAnswer.NIL
                : new String(attempt.arguments().getFirst().array(), StandardCharsets.UTF_8);
    }
}
