package io.dotkv.storage.race;

import io.dotkv.commands.Claim;
import io.dotkv.commands.Command;
import io.dotkv.commands.Reply;
import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.Key;
import io.dotkv.kernel.testkit.Soak;
import io.dotkv.storage.collection.Claims;
import io.dotkv.storage.collection.Latches;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.jetbrains.lincheck.datastructures.IntGen;
import org.jetbrains.lincheck.datastructures.Operation;
import org.jetbrains.lincheck.datastructures.Param;
import org.jetbrains.lincheck.datastructures.Validate;
import org.junit.jupiter.api.Test;

/** The tables of latches and claims are linearizable, also where they take no lock, and they forget no waiter. */
class HoldersLincheckTest {
    private static final Key KEY = RacedStorage.KEY;
    private static final long AFTER_EVERY_LEASE_NANOS = Long.MAX_VALUE / 2;

    @Test
    void latchesAreLinearizableAndWakeTheirWaiters() {
        check(OnLatches.class);
    }

    @Test
    void claimsAreLinearizableAndWakeTheirWaiters() {
        check(OnClaims.class);
    }

    private static void check(Class<?> operations) {
        Race.modelChecker()
                .iterations(Soak.size(10, 100))
                .invocationsPerIteration(Soak.size(25, 100))
                .actorsBefore(2)
                .actorsPerThread(2)
                .actorsAfter(1)
                .check(operations);
    }

    /** Two holders, and commands outside of transactions, use one key. */
    @Param(name = "holder", gen = IntGen.class, conf = "1:2")
    public static final class OnLatches {
        private final Latches latches = new Latches();
        private final AtomicInteger waiting = new AtomicInteger();

        @Operation
        public long take(@Param(name = "holder") int holder) {
            return latches.take(KEY, holder, 0);
        }

        @Operation
        public void release(@Param(name = "holder") int holder) {
            latches.release(KEY, holder);
        }

        @Operation
        public boolean blocks(@Param(name = "holder") int holder) {
            return latches.blocks(KEY, holder);
        }

        @Operation
        public long taken() {
            return latches.taken();
        }

        @Operation
        public void await() {
            waiting.incrementAndGet();
            latches.await(KEY, waiting::decrementAndGet);
        }

        @Operation
        public void endLeases() {
            latches.endDue(AFTER_EVERY_LEASE_NANOS);
        }

        @Validate
        public void nobodyWaitsForAFreeKey() {
            if (waiting.get() < 0 || (waiting.get() > 0 && !latches.isHeld(KEY))) {
                throw new AssertionError("a waiter was forgotten, or woken twice");
            }
        }
    }

    /** Two pops claim an element each of one list. */
    @Param(name = "pop", gen = IntGen.class, conf = "0:1")
    public static final class OnClaims {
        private static final Command RANGE = RacedStorage.command("lrange", KEY, "0", "-1");
        private static final Command LENGTH = RacedStorage.command("llen", KEY);
        private static final List<Command> TAKES = Stream.of("first", "second")
                .map(token -> Claim.of(Bytes.utf8(token), RacedStorage.command("lpop", KEY, "1")))
                .toList();
        private static final Reply CLAIMED = claimedElement();
        private static final List<Command> ENDS = TAKES.stream()
                .map(take -> Objects.requireNonNull(Claim.madeBy(take, CLAIMED)).carriedOut(KEY))
                .toList();

        private final Claims claims = new Claims();
        private final AtomicInteger waiting = new AtomicInteger();

        private static Reply claimedElement() {
            RacedStorage storage = new RacedStorage();
            storage.await(storage.send(RacedStorage.command("rpush", KEY, "a")));
            return storage.replyTo(storage.send(TAKES.getFirst()));
        }

        @Operation
        public void take(@Param(name = "pop") int pop) {
            claims.ran(TAKES.get(pop), CLAIMED, 0);
        }

        @Operation
        public void end(@Param(name = "pop") int pop) {
            claims.ran(ENDS.get(pop), Reply.OK, 0);
        }

        @Operation
        public boolean has() {
            return claims.has(KEY);
        }

        @Operation
        public boolean blocksARange() {
            return claims.block(RANGE);
        }

        @Operation
        public Reply lengthOfFive() {
            return claims.corrected(LENGTH, Reply.of(5));
        }

        @Operation
        public void await() {
            waiting.incrementAndGet();
            claims.await(KEY, waiting::decrementAndGet);
        }

        @Operation
        public void endLeases() {
            claims.endDue(AFTER_EVERY_LEASE_NANOS);
        }

        @Validate
        public void nobodyWaitsForAFreeKey() {
            if (waiting.get() < 0 || (waiting.get() > 0 && !claims.has(KEY))) {
                throw new AssertionError("a waiter was forgotten, or woken twice");
            }
        }
    }
}
