package io.dotkv.storage.collection;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.primitives.Longs;
import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.testkit.Seeds;
import java.util.Arrays;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class RankSamplesTest {

    private static final int DISTANCE = RankSamples.DISTANCE;

    private static Bytes order(long number, int length) {
        return Bytes.wrap(Arrays.copyOf(Longs.toByteArray(number), length));
    }

    /** Of entries whose orders are the numbers from 0 on. */
    private static RankSamples walked(long entries, int orderBytes) {
        RankSamples samples = new RankSamples();
        for (long rank = DISTANCE; rank < entries; rank += DISTANCE) {
            samples.add(new RankSamples.Sample(order(rank, orderBytes), rank));
        }
        return samples;
    }

    @Test
    void twentyMillionEntriesKeepAllTheirSamples() {
        RankSamples samples = walked(20_000_000, Long.BYTES);

        assertThat(LongStream.iterate(0, rank -> rank < 20_000_000, rank -> rank + 9_973))
                .allMatch(rank -> rank - samples.before(rank).rank() < DISTANCE);
    }

    @Test
    void samplesThatExceedTheirMemoryThinOutAndStayExact() {
        RankSamples samples = walked(1_000L * DISTANCE, 32 << 10);

        assertThat(LongStream.range(1, 1_000)
                        .mapToObj(at -> samples.before(at * DISTANCE))
                        .distinct())
                .hasSizeBetween(250, 512)
                .allMatch(sample -> sample.rank() == 0 || sample.order().equals(order(sample.rank(), 32 << 10)));
    }

    @Test
    void eachChangeMovesTheRanksOfTheSamplesAboveIt() {
        Seeds.run(3, random -> {
            int entries = 700 * DISTANCE;
            RankSamples samples = walked(entries, Long.BYTES);
            long[] added = new long[500];
            for (int count = 0; count < added.length; count++) {
                added[count] = random.nextInt(entries);
                samples.changed(order(added[count], 9), 1);
                long asked = random.nextInt(entries);
                boolean isNew = random.nextInt(20) == 0;
                long sampled = isNew ? asked : asked - asked % DISTANCE;
                long rank = sampled
                        + Arrays.stream(added, 0, count + 1)
                                .filter(each -> each < sampled)
                                .count();
                if (isNew) {
                    samples.add(new RankSamples.Sample(order(sampled, Long.BYTES), rank));
                }

                assertThat(samples.before(order(sampled, Long.BYTES)).rank()).isEqualTo(rank);
                assertThat(samples.before(rank).rank()).isEqualTo(rank);
            }
        });
    }
}
