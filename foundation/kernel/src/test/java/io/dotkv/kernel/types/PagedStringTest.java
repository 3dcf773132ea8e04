package io.dotkv.kernel.types;

import static org.assertj.core.api.Assertions.assertThat;

import io.dotkv.kernel.Actor;
import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.Dot;
import io.dotkv.kernel.HybridTime;
import io.dotkv.kernel.Leaf;
import io.dotkv.kernel.PlainLeaves;
import io.dotkv.kernel.encoding.ByteWriter;
import io.dotkv.kernel.ports.RandomSource;
import io.dotkv.kernel.testkit.Seeds;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** The laws of pages and headers, and their bytes. */
class PagedStringTest {
    private static final int[] BITS = {0, 1, 7, 8, 4_000, 8_191};

    /** A page with its definition: an epoch, and a count for each of some bits. */
    @SuppressWarnings("ArrayRecordComponent")
    private record Counted(StringPage page, int epoch, int[] flips) {
        static Counted any(RandomSource random) {
            int epoch = random.nextInt(4) == 0 ? 1 + random.nextInt(2) : 0;
            StringPage page = epoch == 0
                    ? StringPage.zeros(PagedString.PAGE_BYTES)
                    : StringPage.zeros(PagedString.PAGE_BYTES)
                            .withBytes(new byte[PagedString.PAGE_BYTES], stamp(epoch));
            int[] flips = new int[BITS.length];
            for (int left = random.nextInt(40); left > 0; left--) {
                flips[random.nextInt(BITS.length)]++;
            }
            return new Counted(flipped(page, flips), epoch, flips);
        }
    }

    private static WriteStamp stamp(long millis) {
        return new WriteStamp(HybridTime.ofMillis(millis), new Actor(1, 1));
    }

    private static StringPage flipped(StringPage start, int[] flips) {
        StringPage page = start;
        for (int index = 0; index < BITS.length; index++) {
            for (int left = flips[index]; left > 0; left--) {
                byte[] content = page.bytes().clone();
                content[BITS[index] / 8] = (byte) (content[BITS[index] / 8] ^ (0x80 >>> (BITS[index] % 8)));
                page = page.withBits(content);
                assertThat(Bytes.wrap(page.bytes())).isEqualTo(Bytes.wrap(content));
            }
        }
        return page;
    }

    private static Bytes encoded(StringPage page) {
        ByteWriter writer = new ByteWriter(16);
        page.write(writer);
        return Bytes.wrap(writer.toByteArray());
    }

    private static Leaf leaf(Bytes path, Bytes payload) {
        return new Leaf(new Dot(new Actor(1, 1), 1), path, HybridTime.ofMillis(1), payload);
    }

    @Test
    void theMergeOfPagesIsCommutativeAssociativeAndIdempotent() {
        Seeds.run(50, random -> {
            StringPage a = Counted.any(random).page;
            StringPage b = Counted.any(random).page;
            StringPage c = Counted.any(random).page;

            assertThat(encoded(a.merge(b))).isEqualTo(encoded(b.merge(a)));
            assertThat(encoded(a.merge(b).merge(c))).isEqualTo(encoded(a.merge(b.merge(c))));
            assertThat(encoded(a.merge(a))).isEqualTo(encoded(a));
            assertThat(encoded(a.merge(StringPage.zeros(PagedString.PAGE_BYTES))))
                    .isEqualTo(encoded(a));
        });
    }

    @Test
    void aMergeHasTheNewestEpochAndWithinItTheHighestCountOfEachBit() {
        Seeds.run(50, random -> {
            Counted a = Counted.any(random);
            Counted b = Counted.any(random);
            int[] highest = IntStream.range(0, BITS.length)
                    .map(at -> Math.max(a.flips[at], b.flips[at]) - a.flips[at])
                    .toArray();
            StringPage expected = a.epoch == b.epoch ? flipped(a.page, highest) : a.epoch > b.epoch ? a.page : b.page;

            assertThat(encoded(a.page.merge(b.page))).isEqualTo(encoded(expected));
        });
    }

    @Test
    void blankStringsAreOneAndHideThePagesOfThoseBeforeThem() {
        StringOrigin both = StringOrigin.blank(stamp(5)).merge(StringOrigin.blank(stamp(3)));

        assertThat(both).isEqualTo(new StringOrigin(StringOrigin.Form.BLANK, stamp(3), stamp(5)));
        assertThat(Stream.of(2, 3, 5, 9).map(millis -> both.admits(StringOrigin.blank(stamp(millis)))))
                .containsExactly(false, true, true, true);
        assertThat(both.admits(StringOrigin.ofValue(stamp(5)))).isFalse();
        assertThat(StringOrigin.ofValue(stamp(3)).admits(StringOrigin.ofValue(stamp(5))))
                .isFalse();
    }

    @Test
    void headersAndPagesAreDecodedAsTheyWereAndOtherBytesAreRefusedOrHarmless() {
        Seeds.run(50, random -> {
            StringOrigin origin =
                    random.nextInt(2) == 0 ? StringOrigin.blank(stamp(7)) : StringOrigin.ofValue(stamp(8));
            StringPage page = Counted.any(random).page;
            int number = random.nextInt(PagedString.MAX_BYTES / PagedString.PAGE_BYTES);
            Leaf inRow = leaf(PageLeaves.pathOf(number), PageLeaves.payloadOf(origin, page));
            Leaf header = leaf(PlainLeaves.HEADER, PageLeaves.headerOf(origin, 3_000, new TreeMap<>(Map.of(1, page))));

            PageLeaves.InRow read = Objects.requireNonNull(PageLeaves.pageIn(inRow));
            assertThat(List.of(read.number(), read.origin(), encoded(read.page())))
                    .isEqualTo(List.of(number, origin, encoded(page)));
            assertThat(ElementLeaves.nameOf(inRow)).isEqualTo(PageLeaves.nameOf(number));
            PagedString string = Objects.requireNonNull(PageLeaves.headerIn(header));
            assertThat(PageLeaves.headerOf(string.origin(), string.length(), string.inline()))
                    .isEqualTo(header.payload());
            for (int left = 40; left > 0; left--) {
                var _ = PageLeaves.pageIn(spoilt(inRow, random));
                Leaf other = spoilt(header, random);
                assertThat(Leaf.sizeBytes(StringAssembly.ofInline(List.of(other))))
                        .isLessThanOrEqualTo(other.sizeBytes());
            }
        });
    }

    private static Leaf spoilt(Leaf leaf, RandomSource random) {
        int length = leaf.payload().length();
        byte[] bytes =
                Arrays.copyOf(leaf.payload().array(), random.nextInt(3) == 0 ? 1 + random.nextInt(length) : length);
        bytes[random.nextInt(Math.min(50, bytes.length))] = (byte) random.nextInt(256);
        return leaf.holding(Bytes.wrap(bytes));
    }
}
