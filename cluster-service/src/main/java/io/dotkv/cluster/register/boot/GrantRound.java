package io.dotkv.cluster.register.boot;

import io.dotkv.cluster.api.BootGrants;
import io.dotkv.cluster.api.BootGrants.Grant;
import io.dotkv.cluster.api.state.AcceptorId;
import io.dotkv.cluster.api.state.BootReserve;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * The attempt of one process to get a number from the keepers of one reserve. It wants the lowest number that it does
 * not know to be taken, and has it when a majority of the keepers has given that number to it. One thread.
 */
public final class GrantRound {
    private final BootReserve reserve;
    private final Map<AcceptorId, BootGrants.Answer> given = new TreeMap<>();
    private Grant wanted;

    /**
     * A number that a majority has given.
     *
     * @param former the highest number that any of them gave to another process
     * @param agreed the newest version of the agreed state that any of them knew
     */
    public record Granted(int boot, Grant former, long agreed) {}

    /** @param life 64 random bits of the storage process */
    public GrantRound(BootReserve reserve, long life) {
        this.reserve = reserve;
        this.wanted = new Grant(reserve.first(), life);
    }

    public boolean isOf(BootReserve other, long life) {
        return reserve.equals(other) && wanted.life() == life;
    }

    public Grant wanted() {
        return wanted;
    }

    /** Another process has had that boot, or may have. */
    public void skip(int boot) {
        if (boot >= wanted.boot()) {
            wanted = new Grant(Math.min(boot, reserve.last()) + 1, wanted.life());
            given.clear();
        }
    }

    /** Whether the reserve has no number left. */
    public boolean isExhausted() {
        return !reserve.contains(wanted.boot());
    }

    /** The keepers that are still to be asked. */
    public List<AcceptorId> awaited() {
        return isExhausted() || granted().isPresent()
                ? List.of()
                : reserve.keepers().stream()
                        .filter(keeper -> !given.containsKey(keeper))
                        .toList();
    }

    /** A keeper has answered, perhaps an earlier request. */
    public void answered(AcceptorId keeper, BootGrants.Answer answer) {
        Grant last = answer.last();
        if (granted().isPresent() || !reserve.keepers().contains(keeper)) {
            return;
        }
        skip(last.life() == wanted.life() ? last.boot() - 1 : last.boot());
        if (last.equals(wanted) && !isExhausted()) {
            given.put(keeper, answer);
        }
    }

    /** The number, once a majority has given it. */
    public Optional<Granted> granted() {
        if (given.size() < reserve.majority()) {
            return Optional.empty();
        }
        return Optional.of(new Granted(
                wanted.boot(),
                given.values().stream()
                        .map(BootGrants.Answer::former)
                        .max(Comparator.comparingInt(Grant::boot))
                        .orElseThrow(),
                given.values().stream()
                        .mapToLong(BootGrants.Answer::agreed)
                        .max()
                        .orElseThrow()));
    }

    /** Why there is no number yet, for the operator. */
    public String trouble() {
        if (isExhausted()) {
            return "This node has used all " + BootReserve.SIZE
                    + " boots that were reserved for starts without the register";
        }
        return "Without the register, " + reserve.majority() + " of the keepers " + names(reserve.keepers())
                + " must give this node a boot, but none comes from " + names(awaited())
                + ". A keeper gives none while it is down, or after its data folder was replaced or restored";
    }

    private static String names(List<AcceptorId> keepers) {
        return keepers.stream().map(keeper -> keeper.node().name()).collect(Collectors.joining(", "));
    }
}
