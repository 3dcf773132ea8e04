package io.dotkv.storage.replica.retry;

import static org.assertj.core.api.Assertions.assertThat;

import io.dotkv.kernel.Actor;
import io.dotkv.kernel.AttemptFacts;
import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.Dot;
import io.dotkv.kernel.DotSet;
import io.dotkv.kernel.HybridTime;
import io.dotkv.kernel.Key;
import io.dotkv.kernel.PartitionId;
import io.dotkv.storage.api.IdentifiedWrite;
import io.dotkv.storage.api.PullMessage;
import io.dotkv.storage.api.WriteId;
import io.dotkv.storage.api.engine.Engine;
import io.dotkv.storage.grpc.codec.PullCodec;
import io.dotkv.storage.replica.store.EngineKeys;
import io.dotkv.storage.simulated.HeapEngine;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class WriteIdTableTest {
    private static final long SECOND = TimeUnit.SECONDS.toNanos(1);
    private static final Key LONG_KEY = Key.of("k".repeat(1000));
    private static final Actor ANN = new Actor(1, 1);
    private static final Actor BEN = new Actor(2, 1);

    private static final AttemptFacts FACTS = new AttemptFacts(HybridTime.ofMillis(5), 1, 0, 7, true, List.of());

    private final EngineKeys keys = new EngineKeys(new PartitionId(0));
    private final Engine engine = new HeapEngine();
    private WriteIdTable table = new WriteIdTable(keys, engine);

    private static WriteId name(int number) {
        return new WriteId(number, number);
    }

    private void put(int number, Actor actor) {
        Dot dot = new Dot(actor, number);
        table.learn(name(number), dot, LONG_KEY, FACTS);
        write();
    }

    private void write() {
        Engine.Batch batch = new Engine.Batch();
        table.addTo(batch);
        engine.write(batch, false);
        table.written();
    }

    private boolean knows(int number) {
        return !table.find(name(number)).tries().isEmpty();
    }

    /** Makes a write each second for two hours, and returns the age in minutes of the oldest id that was ever held. */
    private int longestMinutes(boolean isBusy, int restartSeconds) {
        int oldest = 1;
        int longest = 0;
        for (int second = 1; second <= 7_200; second++) {
            if (second % restartSeconds == 0) {
                table = new WriteIdTable(keys, engine);
            }
            table.shareMemory(isBusy ? 100_000 : 1);
            var _ = table.age(second % restartSeconds * SECOND);
            put(second, ANN);
            for (; !knows(oldest); oldest++) {
                assertThat(second - oldest)
                        .as("seconds for which an id was known")
                        .isGreaterThanOrEqualTo(20 * 60);
            }
            longest = Math.max(longest, second - oldest);
        }
        return Math.ceilDiv(longest, 60);
    }

    @Test
    void aQuietReplicaHoldsTheIdsOfFortyMinutes() {
        assertThat(longestMinutes(false, Integer.MAX_VALUE)).isEqualTo(40);
    }

    @Test
    void aBusyReplicaHoldsTheIdsOfTwentyFiveMinutes() {
        assertThat(longestMinutes(true, Integer.MAX_VALUE)).isEqualTo(25);
    }

    @Test
    void idsAgeAtAReplicaThatRestartsEveryFiveMinutes() {
        assertThat(longestMinutes(false, 300)).isLessThanOrEqualTo(50);
    }

    @Test
    void aBusyReplicaFindsAllItsGenerationsAfterRestarts() {
        assertThat(longestMinutes(true, 70)).isLessThan(40);
    }

    @Test
    void aReplicaWithoutIdsWritesNothing() {
        for (int minute = 0; minute < 60; minute++) {
            var _ = table.age(60 * SECOND * minute);
            assertThat(table.isEmpty()).isTrue();
        }
    }

    @Test
    void bothGenerationsOfFormatFourAreRead() {
        IdGenerations read = new IdGenerations(new byte[] {0, 0, 0, 7, 0, 0, 0, 3});
        assertThat(List.of(read.oldest(), read.present())).containsExactly(6, 7);
        assertThat(read.encode()).startsWith(0, 0, 0, 7);
    }

    @Test
    void aRecordOfFormatFiveTellsItsEventsAndNoFacts() throws Exception {
        // The key k, the event 1.1:5 with a past, and an addition of 3 to the key's counter.
        WriteRecord added =
                WriteRecord.decode(HexFormat.of().parseHex("65016b01010105000201010105010103000000000000000003"));
        assertThat(added).isEqualTo(new WriteRecord(Bytes.utf8("k"), List.of(new WriteRecord.Try(ANN, 5, 5, null))));
        WriteRecord withoutKey = WriteRecord.decode(HexFormat.of().parseHex("6400010101050000ffffffff07"));
        assertThat(withoutKey.tries()).isEqualTo(added.tries());
        WriteRecord ofReset = WriteRecord.decode(HexFormat.of().parseHex("6400010101050000"));
        assertThat(ofReset.tries()).isEmpty();
    }

    @Test
    void onlyTheNodeThatTookAWriteKeepsItsLongKeyAndBothFindASecondTry() {
        table.keepLongKeysOf(ANN.node());
        put(1, ANN);
        put(2, BEN);
        assertThat(engine.get(keys.write(1, name(2)))).hasSizeLessThan(32);
        table.learn(name(1), new Dot(BEN, 9), null, FACTS);
        table.learn(name(2), new Dot(ANN, 9), LONG_KEY, FACTS);
        assertThat(table.unsettled()).isEqualTo(Map.of(LONG_KEY, List.of(name(1), name(2))));
    }

    @Test
    void anIdWithoutItsKeyIsPassedOnByPulls() throws Exception {
        table.keepLongKeysOf(ANN.node());
        put(1, BEN);
        DotSet clock = DotSet.of(new Dot(BEN, 1));
        List<IdentifiedWrite> sent = new WriteIdCursor(engine, keys, clock).next(1000);
        EngineKeys elsewhere = new EngineKeys(new PartitionId(1));
        table = new WriteIdTable(elsewhere, engine);
        PullMessage message =
                new PullMessage.Rows(new PartitionId(1), 1, List.of(), Optional.empty(), DotSet.EMPTY, sent);
        new WriteIds(table, DotSet.EMPTY).begin((PullMessage.Rows) PullCodec.decode(PullCodec.encode(message)), clock);
        write();
        assertThat(knows(1)).isTrue();
        assertThat(new WriteIdCursor(engine, elsewhere, clock).next(1000)).isEqualTo(sent);
    }
}
