package io.dotkv.kernel.types;

import io.dotkv.kernel.Actor;
import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.CancelLeaves;
import io.dotkv.kernel.Leaf;
import io.dotkv.kernel.PlainLeaves;
import io.dotkv.kernel.encoding.ByteReader;
import io.dotkv.kernel.encoding.ByteWriter;
import io.dotkv.kernel.encoding.MalformedException;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.util.List;

/**
 * A counter. Each actor has one leaf with the sum of its own amounts, and the value is the sum over all actors, less
 * what {@link Cancels} take away.
 *
 * <p>An actor's leaf covers all dots that the actor took before, not only the one it replaces: a replica that missed an
 * increment in between would otherwise count the amounts before it twice.
 *
 * <p>A reset removes the leaves that it sees. An increment concurrent with it writes the actor's whole sum anew, so
 * the reset {@linkplain Resets leaves a cancel} of what it has seen.
 */
final class Counter {
    private static final int MAX_SHARE_BYTES = 10;
    private static final BigInteger MAX = BigInteger.valueOf(Long.MAX_VALUE);
    private static final BigInteger MIN = BigInteger.valueOf(Long.MIN_VALUE);

    private Counter() {}

    static ExactContext.Part shareOf(Actor actor, Bytes path) {
        return leaf -> leaf.path().equals(path) && leaf.dot().actor().equals(actor) && !CancelLeaves.isCancel(leaf);
    }

    /** Leaves the draft as it was if the change is impossible. */
    static void increase(Draft draft, Bytes path, long amount) throws ImpossibleChangeException {
        increase(draft, path, amount, false);
    }

    /**
     * @param isOfValue whether it adds to the value of a key or a field. A counter that belongs to that value goes on
     * doing so
     */
    static void increase(Draft draft, Bytes path, long amount, boolean isOfValue) throws ImpossibleChangeException {
        ExactContext.Part own = shareOf(draft.actor(), path);
        long sum = amount;
        for (Leaf leaf : draft.leaves(own)) {
            sum = draft.isExpired(leaf) ? sum : add(sum, leaf);
        }
        Bytes share = encode(sum);
        boolean hasRoom = share.length() < MAX_SHARE_BYTES;
        if (isOfValue && !hasRoom) {
            throw new ImpossibleChangeException("the share has no room for its mark");
        }
        boolean isMarked = isOfValue || hasIncrements(draft, path);
        draft.writeShare(
                path, isMarked && hasRoom ? PlainLeaves.asIncrement(share) : share, BigDecimal.valueOf(amount));
    }

    /** Whether the counter at a path belongs to the value beside it. */
    static boolean hasIncrements(Draft draft, Bytes path) {
        return !draft.leaves(leaf ->
                        leaf.path().equals(path) && PlainLeaves.isMarked(leaf.payload()) && !draft.isExpired(leaf))
                .isEmpty();
    }

    private static long add(long amount, Leaf leaf) throws ImpossibleChangeException {
        try {
            return Math.addExact(amount, decode(leaf.payload()));
        } catch (ArithmeticException e) {
            throw new ImpossibleChangeException("the counter would leave the range of 64 bits");
        } catch (MalformedException e) {
            throw new ImpossibleChangeException("the counter is not readable: " + e.getMessage());
        }
    }

    /** The sum, at most the largest and at least the smallest number of 64 bits. */
    static long value(long base, List<Leaf> leaves) throws MalformedException {
        return exactSum(leaves).add(BigInteger.valueOf(base)).min(MAX).max(MIN).longValueExact();
    }

    static BigInteger exactSum(List<Leaf> leaves) throws MalformedException {
        BigInteger sum = BigInteger.ZERO;
        for (Leaf leaf : leaves) {
            sum = CancelLeaves.isCancel(leaf) ? sum : sum.add(BigInteger.valueOf(decode(leaf.payload())));
        }
        return sum.subtract(Cancels.takenFrom(leaves).toBigInteger());
    }

    /** A share with a lower amount. It stays as it is if the result does not fit into a share. */
    static Bytes less(Bytes share, BigInteger taken) {
        try {
            Bytes rest =
                    encode(BigInteger.valueOf(decode(share)).subtract(taken).longValueExact());
            if (!PlainLeaves.isMarked(share)) {
                return rest;
            }
            return rest.length() < MAX_SHARE_BYTES ? PlainLeaves.asIncrement(rest) : share;
        } catch (MalformedException | ArithmeticException e) {
            return share;
        }
    }

    /** Zigzag varint: small amounts of either sign take few bytes. */
    private static Bytes encode(long sum) {
        ByteWriter writer = new ByteWriter(MAX_SHARE_BYTES);
        writer.writeVarint((sum << 1) ^ (sum >> 63));
        return Bytes.wrap(writer.toByteArray());
    }

    private static long decode(Bytes payload) throws MalformedException {
        ByteReader reader = new ByteReader(Spans.amountIn(payload).array());
        long zigzag = reader.readVarint();
        reader.expectEnd();
        return (zigzag >>> 1) ^ -(zigzag & 1);
    }
}
