package io.dotkv.storage.race;

import io.dotkv.commands.Command;
import io.dotkv.commands.Reply;
import io.dotkv.commands.verbs.Claim;
import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.Key;
import io.dotkv.kernel.testkit.Soak;
import io.dotkv.storage.hold.Blocker;
import io.dotkv.storage.hold.Claims;
import io.dotkv.storage.hold.Holders;
import io.dotkv.storage.hold.Holds;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.jetbrains.lincheck.datastructures.IntGen;
import org.jetbrains.lincheck.datastructures.Operation;
import org.jetbrains.lincheck.datastructures.Param;
import org.jetbrains.lincheck.datastructures.Validate;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/**
 * What {@link Holders} answers about latches and claims is linearizable, also where it takes no lock, and no waiter is
 * forgotten.
 */
class HoldersLincheckTest {
    private static final Key KEY = RacedStorage.KEY;
    private static final long AFTER_EVERY_LEASE_NANOS = Long.MAX_VALUE / 2;

    private static final Command GET = RacedStorage.command("get", KEY);

    /** {@link StagedProgramsLincheckTest} and {@link ReadersLincheckTest} race programs, in a whole storage. */
    private static final Holders HOLDERS = new Holders(new Holders.Programs() {
        @Override
        public Holders.@Nullable Program writerOf(Key row) {
            return null;
        }

        @Override
        public long undone() {
            return 0;
        }
    });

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

    private static boolean isHeld(Holds holds) {
        return HOLDERS.blocker(holds, KEY, Holders.Access.QUICK_READ) != null;
    }

    private static void await(@Nullable Blocker blocker, AtomicInteger waiting) {
        if (blocker != null) {
            waiting.incrementAndGet();
            blocker.await(waiting::decrementAndGet);
        }
    }

    /** Two holders, and commands outside of transactions, use one key. */
    @Param(name = "holder", gen = IntGen.class, conf = "1:2")
    public static final class OnLatches {
        private final Holds holds = new Holds(_ -> false);
        private final AtomicInteger waiting = new AtomicInteger();

        @Operation
        public boolean enter(@Param(name = "holder") int holder) {
            return HOLDERS.enter(holds, GET, holder, false, 0) == null;
        }

        @Operation
        public void release(@Param(name = "holder") int holder) {
            holds.latches().release(KEY, holder);
        }

        @Operation
        public boolean keepsAReadAway() {
            return isHeld(holds);
        }

        @Operation
        public long version() {
            return HOLDERS.version(holds, Holders.Access.QUICK_READ);
        }

        @Operation
        public void awaitAsCommand() {
            await(HOLDERS.enter(holds, GET, 0, false, 0), waiting);
        }

        @Operation
        public void useAndAwaitAsFarDelta() {
            holds.latches().used(KEY);
            await(HOLDERS.blocker(holds, KEY, Holders.Access.FAR_DELTA), waiting);
        }

        @Operation
        public void endLeases() {
            holds.endDue(AFTER_EVERY_LEASE_NANOS);
        }

        @Validate
        public void nobodyWaitsForAFreeKey() {
            if (waiting.get() < 0 || (waiting.get() > 0 && !isHeld(holds))) {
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

        private final Holds holds = new Holds(_ -> false);
        private final Claims claims = holds.claims();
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
        public boolean keepsAReadAway() {
            return isHeld(holds);
        }

        @Operation
        public boolean blocksARange() {
            return HOLDERS.enter(holds, RANGE, 0, false, 0) != null;
        }

        @Operation
        public Reply lengthOfFive() {
            return claims.corrected(LENGTH, Reply.of(5));
        }

        @Operation
        public void awaitAsCommand() {
            await(HOLDERS.enter(holds, RANGE, 0, false, 0), waiting);
        }

        @Operation
        public void endLeases() {
            holds.endDue(AFTER_EVERY_LEASE_NANOS);
        }

        @Validate
        public void nobodyWaitsForAFreeKey() {
            if (waiting.get() < 0 || (waiting.get() > 0 && !claims.has(KEY))) {
                throw new AssertionError("a waiter was forgotten, or woken twice");
            }
        }
    }
}
