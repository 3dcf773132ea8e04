package io.dotkv.storage.race;

import io.dotkv.commands.Command;
import io.dotkv.kernel.Key;
import io.dotkv.kernel.testkit.Soak;
import io.dotkv.storage.hold.Blocker;
import io.dotkv.storage.hold.Holders;
import io.dotkv.storage.hold.Holds;
import java.util.concurrent.atomic.AtomicInteger;
import org.jetbrains.lincheck.datastructures.IntGen;
import org.jetbrains.lincheck.datastructures.Operation;
import org.jetbrains.lincheck.datastructures.Param;
import org.jetbrains.lincheck.datastructures.Validate;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** What {@link Holders} answers about latches is linearizable, also where it takes no lock, and no waiter is lost. */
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
        Race.modelChecker()
                .iterations(Soak.size(10, 100))
                .invocationsPerIteration(Soak.size(25, 100))
                .actorsBefore(2)
                .actorsPerThread(2)
                .actorsAfter(1)
                .check(OnLatches.class);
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
            holds.latches().endDue(AFTER_EVERY_LEASE_NANOS);
        }

        @Validate
        public void nobodyWaitsForAFreeKey() {
            if (waiting.get() < 0 || (waiting.get() > 0 && !isHeld(holds))) {
                throw new AssertionError("a waiter was forgotten, or woken twice");
            }
        }
    }
}
