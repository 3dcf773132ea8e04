package io.dotkv.redis.shard;

import static io.dotkv.redis.shard.SimulatedShards.keysOf;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A transaction covers the slots of its connection, also at a node that would otherwise forward it. */
final class FlushInTransactionTest {

    @AutoClose
    private final SimulatedShards shards = new SimulatedShards(SimulatedShards.Tampering.NONE);

    @ParameterizedTest
    @CsvSource({"0, FLUSHDB", "1, FLUSHDB", "2, FLUSHDB", "1, FLUSHALL"})
    void aFlushLeavesTheKeysOfOtherPrimaries(int node, String flush) {
        String own = keysOf(node).getFirst();

        shards.client(node).expect("""
                MULTI > OK
                SET {%s}staged v > QUEUED
                %s > QUEUED
                INCR %s > QUEUED
                DBSIZE > QUEUED
                EXEC > [OK, OK, 1, 1]""".formatted(own, flush, own));

        for (int each : SimulatedShards.NODES) {
            assertThat(shards.keys(each))
                    .containsExactlyInAnyOrderElementsOf(each == node ? List.of(own) : keysOf(each));
        }
    }
}
