package io.dotkv.server.limits;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dotkv.kernel.HeapPool;
import io.dotkv.server.limits.MemoryPlan.Wishes;
import java.util.List;
import java.util.Optional;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

final class MemoryPlanTest {
    private static final long MIB = 1 << 20;
    private static final int VALUE = 1 << 20;
    private static final long IDLE_NODE = 22 * MIB;
    private static final long LARGEST_REQUEST = 17 * MIB;
    private static final Wishes NONE = new Wishes(Optional.empty(), Optional.empty(), Optional.empty());

    @Test
    void thePartsStayBelowTheLimitWhateverItIs() {
        for (long mib = MemoryPlan.leastMib(VALUE); mib < 100_000; mib += mib / 7) {
            MemoryPlan plan = of(mib, Math.min(4096, mib * 3 / 8), VALUE);
            long parts = plan.heap() + plan.blockCache() + plan.memtables() + plan.network();
            assertThat(parts).as("%s", plan).isLessThan(plan.limit() - 100 * MIB);
            assertThat(plan.limit()).isEqualTo(mib * MIB);
        }
    }

    @Test
    void allThatTheHeapHoldsFitsIntoTheSmallestOne() {
        MemoryPlan smallest = MemoryPlan.ofDataInMemory(Optional.of(512 * MIB), 512 * MIB, 512 * MIB, 192 * MIB, VALUE);
        assertThat(smallest.heap()).isEqualTo(176 * MIB);
        for (MemoryPlan plan : List.of(smallest, of(512, 192, VALUE), of(1024, 384, VALUE))) {
            long keptByAdmissions = LongStream.of(
                            plan.clientRequestBytes(),
                            plan.clientReplyBytes(),
                            plan.requestBytes(),
                            plan.requestBytes() / 2,
                            plan.scanBytes())
                    .map(HeapPool::keptBytes)
                    .sum();
            long caches = 4 * plan.rowSummaryBytes() + plan.hotRowBytes();

            assertThat(IDLE_NODE + caches + plan.poolBytes() + keptByAdmissions + LARGEST_REQUEST)
                    .as("%s", plan)
                    .isLessThanOrEqualTo(plan.heap());
        }
    }

    @Test
    void eachGroupOfHoldersThatDoesNotWaitFitsIntoThePool() {
        for (MemoryPlan plan : List.of(of(512, 192, VALUE), of(1024, 384, VALUE))) {
            long subscriptions = plan.busBytes() / 8 * 9 + 2 * plan.inboxBytes() + plan.trackingBytes();
            long connections = plan.connections() * MemoryPlan.CONNECTION_BYTES;
            long smallRequests = plan.requestBytes() / 8 * 9 + plan.requestBytes();

            assertThat(smallRequests + plan.waitingAnswerBytes() + plan.postponedReadBytes())
                    .isLessThan(plan.poolBytes());
            assertThat(connections + plan.watchBytes() + plan.watchedKeyBytes() + subscriptions)
                    .isLessThan(plan.poolBytes());
            assertThat(plan.shardQueueBytes() + 2 * plan.uncommittedBytes() + plan.replicaCallBytes())
                    .isLessThan(plan.poolBytes());
        }
    }

    @Test
    void theLeastMemoryIsEnoughForAHeapOfThreeEighths() {
        for (int value : new int[] {1, VALUE, 4 << 20, 16 << 20}) {
            long least = MemoryPlan.leastMib(value);
            assertThat(of(least, least * 3 / 8, value).limit()).isEqualTo(least * MIB);
        }
        assertThat(MemoryPlan.leastMib(VALUE)).isEqualTo(512);
    }

    @Test
    void aDefaultNodeTakesElementsOf16MibAndTheSmallestHalfAsMuch() {
        assertThat(of(1024, 371, VALUE).elementBytes()).isEqualTo(16 * MIB);
        assertThat(of(512, 186, VALUE).elementBytes()).isEqualTo(8 * MIB);
    }

    @Test
    void withLessANodeIsRefusedWithWhatItNeeds() {
        assertThatThrownBy(() -> of(300, 112, VALUE))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("give it --memory-mib 512 or more");
        assertThatThrownBy(() -> of(1024, 384, 16 << 20))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("--memory-mib " + MemoryPlan.leastMib(16 << 20));
    }

    @Test
    void aHeapThatSomebodyMadeLargerMakesALargerNodeUpToWhatThereIs() {
        assertThat(MemoryPlan.of(NONE, 1024 * MIB, 24_000 * MIB, 1536 * MIB, VALUE)
                        .limit())
                .isEqualTo(4096 * MIB);
        assertThat(MemoryPlan.of(NONE, 1024 * MIB, 3000 * MIB, 1536 * MIB, VALUE)
                        .limit())
                .isEqualTo(3000 * MIB);
    }

    @Test
    void wishesArePartsAndMustFit() {
        Wishes small = new Wishes(Optional.empty(), Optional.of(16 * MIB), Optional.of(32 * MIB));
        MemoryPlan plan = MemoryPlan.of(small, 768 * MIB, 2000 * MIB, 288 * MIB, VALUE);
        assertThat(plan.blockCache()).isEqualTo(16 * MIB);
        assertThat(plan.memtables()).isEqualTo(32 * MIB);
        Wishes large = new Wishes(Optional.of(768 * MIB), Optional.of(600 * MIB), Optional.empty());
        assertThatThrownBy(() -> MemoryPlan.of(large, 768 * MIB, 2000 * MIB, 288 * MIB, VALUE))
                .hasMessageContaining("do not fit into 768 MiB");
    }

    @Test
    void withoutALimitLargePartsGetTheMemoryThatTheyNeedIfTheMachineHasIt() {
        Wishes large = new Wishes(Optional.empty(), Optional.of(2048 * MIB), Optional.of(512 * MIB));
        MemoryPlan plan = MemoryPlan.of(large, 1024 * MIB, 16_000 * MIB, 384 * MIB, VALUE);
        assertThat(plan.blockCache()).isEqualTo(2048 * MIB);
        assertThat(plan.limit()).isBetween(3500 * MIB, 3700 * MIB);
        assertThatThrownBy(() -> MemoryPlan.of(large, 1024 * MIB, 3000 * MIB, 384 * MIB, VALUE))
                .hasMessageContaining("do not fit into 3000 MiB");
    }

    @Test
    void dataInMemoryGetsNearlyAsMuchAsTheLargestHeapThatFitsBesideTheOtherParts() {
        for (long mib = 1024; mib < 100_000; mib += mib / 7) {
            long largest = mib - 112 - 8 - Math.min(mib / 12, 256) - Math.min(mib / 8, 1024);
            for (long heap : new long[] {192, mib * 3 / 8, largest}) {
                MemoryPlan plan = MemoryPlan.ofDataInMemory(Optional.of(mib * MIB), 0, 0, heap * MIB, VALUE);
                assertThat(plan.blockCache()).as("%s", plan).isGreaterThan((heap - 176) * MIB * 9 / 10);
                assertThat(plan.heap() + plan.blockCache() + plan.memtables() + plan.network())
                        .isLessThan(plan.limit() - 112 * MIB);
            }
        }
    }

    @Test
    void dataInMemoryGetsWhatTheHeapLeavesOrTheNodeIsRefused() {
        assertThat(MemoryPlan.ofDataInMemory(Optional.empty(), 1024 * MIB, 9000 * MIB, 192 * MIB, VALUE))
                .isEqualTo(new MemoryPlan(1024 * MIB, 192 * MIB, 512 * MIB, 16 * MIB, 128 * MIB));
        assertThat(MemoryPlan.ofDataInMemory(Optional.empty(), 1024 * MIB, 9000 * MIB, 3072 * MIB, VALUE)
                        .blockCache())
                .isGreaterThan(3072 * MIB);
        assertThatThrownBy(() -> MemoryPlan.ofDataInMemory(Optional.of(600 * MIB), 0, 0, 600 * MIB, 16 << 20))
                .hasMessageContaining("no room for data: give it --memory-mib 1430");
    }

    private static MemoryPlan of(long limitMib, long heapMib, int maxValueBytes) {
        Wishes wishes = new Wishes(Optional.of(limitMib * MIB), Optional.empty(), Optional.empty());
        return MemoryPlan.of(wishes, 1024 * MIB, 1L << 40, heapMib * MIB, maxValueBytes);
    }
}
