package io.dotkv.redis.cluster;

import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.RedisSlots;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** An immutable set of hash slots. */
public final class SlotSet {

    /** The length of {@link #toBytes}. */
    public static final int BYTES = RedisSlots.COUNT / Byte.SIZE;

    public static final SlotSet NONE = range(0, 0);
    public static final SlotSet ALL = range(0, RedisSlots.COUNT);

    private final BitSet slots;
    private final int size;

    /** Consecutive slots, including both ends. */
    public record SlotRun(int first, int last) {}

    private SlotSet(BitSet slots) {
        this.slots = slots;
        this.size = slots.cardinality();
    }

    public static SlotSet copyOf(BitSet slots) {
        return new SlotSet(slots.get(0, RedisSlots.COUNT));
    }

    /** The slots from {@code first} up to, but without, {@code end}. */
    public static SlotSet range(int first, int end) {
        BitSet slots = new BitSet();
        slots.set(first, end);
        return new SlotSet(slots);
    }

    public boolean has(int slot) {
        return slots.get(slot);
    }

    public boolean hasKey(Bytes name) {
        return isAll() || has(RedisSlots.of(name.array()));
    }

    public boolean isAll() {
        return size == RedisSlots.COUNT;
    }

    public boolean isEmpty() {
        return size == 0;
    }

    public SlotSet with(SlotSet other) {
        return combined(other, BitSet::or);
    }

    public SlotSet without(SlotSet other) {
        return combined(other, BitSet::andNot);
    }

    public SlotSet within(SlotSet other) {
        return combined(other, BitSet::and);
    }

    private SlotSet combined(SlotSet other, BiConsumer<BitSet, BitSet> operation) {
        BitSet result = slots.get(0, RedisSlots.COUNT);
        operation.accept(result, other.slots);
        return new SlotSet(result);
    }

    /** Its part of a total that is spread evenly over all slots. The parts of disjoint sets add up exactly. */
    public long shareOf(long total) {
        return runs().stream()
                .mapToLong(run -> total * (run.last + 1) / RedisSlots.COUNT - total * run.first / RedisSlots.COUNT)
                .sum();
    }

    /** In ascending order. */
    public List<SlotRun> runs() {
        List<SlotRun> runs = new ArrayList<>();
        int first = slots.nextSetBit(0);
        while (first >= 0) {
            int end = slots.nextClearBit(first);
            runs.add(new SlotRun(first, end - 1));
            first = slots.nextSetBit(end);
        }
        return runs;
    }

    /** One bit for each slot, in the order of {@link BitSet#valueOf(byte[])}. */
    public byte[] toBytes() {
        return Arrays.copyOf(slots.toByteArray(), BYTES);
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof SlotSet set && slots.equals(set.slots);
    }

    @Override
    public int hashCode() {
        return slots.hashCode();
    }

    /** As in {@code CLUSTER NODES}, such as {@code 0-511 1024-1535}. */
    @Override
    public String toString() {
        return runs().stream().map(run -> run.first + "-" + run.last).collect(Collectors.joining(" "));
    }
}
