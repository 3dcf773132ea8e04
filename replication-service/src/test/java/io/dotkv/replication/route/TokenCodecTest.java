package io.dotkv.replication.route;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import io.dotkv.kernel.Actor;
import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.Dot;
import io.dotkv.kernel.DotSet;
import io.dotkv.kernel.HybridTime;
import io.dotkv.kernel.Key;
import io.dotkv.kernel.PartitionId;
import io.dotkv.kernel.encoding.ShortToken;
import io.dotkv.kernel.testkit.Samples;
import io.dotkv.kernel.testkit.Seeds;
import io.dotkv.replication.api.ContextToken;
import io.dotkv.replication.api.Failure.Reason;
import io.dotkv.replication.api.PageToken;
import io.dotkv.replication.route.TokenCodec.RefusedException;
import io.dotkv.storage.api.Mutation;
import io.dotkv.storage.api.ScanRange;
import io.dotkv.storage.api.feed.FeedPosition;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class TokenCodecTest {
    private static final String CLUSTER = "0123456789abcdef0123456789abcdef";
    private static final PartitionId PARTITION = new PartitionId(7);

    private final TokenCodec codec = new TokenCodec(CLUSTER, key(1));

    @Test
    void aContextTellsItsTime() throws Exception {
        DotSet dots = DotSet.upTo(new Actor(1, 1), 9);
        HybridTime time = HybridTime.ofMillis(1_800_000_000_000L);
        ContextToken token = codec.context(PARTITION, dots, time);
        TokenCodec.Decoded decoded =
                codec.decode(new Mutation.Replace<>(Optional.empty(), Optional.of(token)), PARTITION);

        assertThat(decoded.mutation().context()).contains(dots);
        assertThat(decoded.readTime()).contains(time);
    }

    @Test
    void aContextComesBackAsItWas() {
        Seeds.run(2000, random -> {
            PartitionId partition = new PartitionId(random.nextInt(PartitionId.MAX_PARTITIONS));
            DotSet context = Samples.dotSet(random);
            assertThat(codec.context(codec.context(partition, context, HybridTime.ZERO), partition))
                    .isEqualTo(context);
        });
    }

    @Test
    void aContextThatSparesOldLeavesComesBackAfterManyBoots() {
        Seeds.run(10, random -> {
            DotSet seen = DotSet.upTo(new Actor(1, 5_000), 9);
            DotSet spared = DotSet.EMPTY;
            for (int node = 1; node <= 7; node++) {
                seen = seen.union(DotSet.allBelow(new Actor(node, 320 + random.nextInt(900))));
                for (int leaf = 0; leaf < 3; leaf++) {
                    spared = spared.with(new Dot(new Actor(node, 1 + random.nextInt(200)), 1 + random.nextInt(9)));
                }
            }
            DotSet context = seen.sparing(spared);

            ContextToken token = codec.context(PARTITION, context, HybridTime.ZERO);

            assertThat(codec.context(token, PARTITION)).isEqualTo(context);
            assertThat(token.text()).hasSizeLessThan(1_000);
        });
    }

    @Test
    void aContextOfSomeHundredBootsListsItsDots() throws RefusedException {
        DotSet context = DotSet.allBelow(new Actor(1, 500)).sparing(DotSet.of(new Dot(new Actor(1, 1), 1)));

        ContextToken token = codec.context(PARTITION, context, HybridTime.ZERO);

        assertThat(Base64.getUrlDecoder().decode(token.text())).startsWith(0x15);
        assertThat(codec.context(token, PARTITION)).isEqualTo(context);
    }

    @Test
    void theShortTokenOfAWatchOfAllPartitionsFitsIntoAHeader() {
        Seeds.run(5, random -> {
            SortedMap<PartitionId, FeedPosition> positions = new TreeMap<>();
            for (int partition = 0; partition < 256; partition++) {
                List<Actor> actors = List.of(new Actor(1, 2), new Actor(2, 1), new Actor(3, 4));
                List<long[]> runs = actors.stream()
                        .map(_ -> new long[] {1, 2 + random.nextInt(10_000_000)})
                        .toList();
                DotSet seen = DotSet.ofRuns(List.of(), actors, runs);
                positions.put(new PartitionId(partition), FeedPosition.after(seen, 1_800_000_000_000L));
            }
            TokenCodec.FeedToken token = new TokenCodec.FeedToken(positions, Bytes.EMPTY);
            String plain = codec.feed(1, token);
            String brief = ShortToken.of(plain);
            assertThat(plain).hasSizeGreaterThan(8_192);
            assertThat(brief).hasSizeLessThan(8_000);
            assertThat(codec.feed(brief, 1)).isEqualTo(token);
            for (String wrong : List.of(brief.substring(0, brief.length() - 4), brief + "AAAA", ".", ".?")) {
                assertThatExceptionOfType(RefusedException.class).isThrownBy(() -> codec.feed(wrong, 1));
            }
        });
    }

    @Test
    void aContextFlippedInAnySingleBitOfItsBytesIsRefused() {
        Seeds.run(30, random -> {
            byte[] bytes = bytes(codec.context(PARTITION, Samples.dotSet(random), HybridTime.ZERO));
            for (int bit = 0; bit < bytes.length * 8; bit++) {
                byte[] flipped = bytes.clone();
                flipped[bit / 8] ^= (byte) (1 << bit % 8);
                assertRefused(text(flipped));
            }
        });
    }

    @Test
    void aContextWithAnySingleBitOfItsTextFlippedIsRefused() {
        Seeds.run(30, random -> {
            String text = codec.context(PARTITION, Samples.dotSet(random), HybridTime.ZERO)
                    .text();
            for (int bit = 0; bit < text.length() * 8; bit++) {
                char[] flipped = text.toCharArray();
                flipped[bit / 8] ^= (char) (1 << bit % 8);
                assertRefused(new String(flipped));
            }
        });
    }

    @Test
    void aContextCutAnywhereOrMadeLongerIsRefused() {
        Seeds.run(50, random -> {
            String text = codec.context(PARTITION, Samples.dotSet(random), HybridTime.ZERO)
                    .text();
            for (int length = 1; length < text.length(); length++) {
                assertRefused(text.substring(0, length));
                assertRefused(text.substring(length));
            }
            assertRefused(text + "A");
            assertRefused(text + "=");
            assertRefused(text + text);
        });
    }

    @Test
    void randomTextIsRefused() {
        Seeds.run(2000, random -> assertRefused(text(Samples.array(random, 1 + random.nextInt(80)))));
        assertRefused("\u20ac");
        assertRefused("a b");
    }

    @Test
    void aContextOfAnotherClusterIsRefusedAsForeign() {
        TokenCodec other = new TokenCodec("ff23456789abcdef0123456789abcdef", key(1));
        assertRefusedFor(
                Reason.FOREIGN_TOKEN,
                other.context(PARTITION, DotSet.EMPTY, HybridTime.ZERO).text());
    }

    @Test
    void aContextMadeWithAnotherKeyIsRefused() {
        TokenCodec forger = new TokenCodec(CLUSTER, key(2));
        assertRefusedFor(
                Reason.MALFORMED_TOKEN,
                forger.context(PARTITION, DotSet.EMPTY, HybridTime.ZERO).text());
    }

    @Test
    void aContextOfAnotherPartitionIsRefusedAsMisplaced() {
        ContextToken token = codec.context(new PartitionId(8), DotSet.EMPTY, HybridTime.ZERO);
        assertRefusedFor(Reason.MISPLACED_TOKEN, token.text());
    }

    @Test
    void aPageTokenIsNoContextAndAContextIsNoPageToken() {
        assertRefusedFor(
                Reason.MALFORMED_TOKEN,
                codec.page(Bytes.EMPTY, ScanRange.ALL, Key.of("k")).text());
        PageToken context = new PageToken(
                codec.context(PARTITION, DotSet.EMPTY, HybridTime.ZERO).text());
        assertThatExceptionOfType(RefusedException.class)
                .isThrownBy(() -> codec.page(context, Bytes.EMPTY, ScanRange.ALL));
    }

    @Test
    void aTokenOverTheLimitIsRefusedWithoutBeingRead() {
        assertThatExceptionOfType(RefusedException.class)
                .isThrownBy(() -> codec.context(new ContextToken("A".repeat(TokenCodec.MAX_CHARACTERS + 1)), PARTITION))
                .withMessageContaining("over the limit");
    }

    @Test
    void aPageTokenComesBackAsTheKeyAfterWhichTheScanGoesOn() {
        Seeds.run(500, random -> {
            Bytes prefix = Samples.bytes(random, 5);
            Key last = Samples.key(random);
            assertThat(codec.page(codec.page(prefix, ScanRange.ALL, last), prefix, ScanRange.ALL))
                    .isEqualTo(last.bytes());
        });
    }

    @Test
    void aPageTokenOfAnotherPrefixIsRefused() {
        PageToken token = codec.page(Bytes.utf8("a"), ScanRange.ALL, Key.of("a1"));
        assertThatExceptionOfType(RefusedException.class)
                .isThrownBy(() -> codec.page(token, Bytes.utf8("b"), ScanRange.ALL))
                .withMessageContaining("another prefix");
    }

    private void assertRefused(String text) {
        assertThatExceptionOfType(RefusedException.class)
                .isThrownBy(() -> codec.context(new ContextToken(text), PARTITION));
    }

    private void assertRefusedFor(Reason reason, String text) {
        assertThatExceptionOfType(RefusedException.class)
                .isThrownBy(() -> codec.context(new ContextToken(text), PARTITION))
                .satisfies(refused ->
                        assertThat(refused.failure("The put").reason()).isEqualTo(reason));
    }

    private static Bytes key(int fill) {
        byte[] key = new byte[32];
        key[0] = (byte) fill;
        return Bytes.wrap(key);
    }

    private static byte[] bytes(ContextToken token) {
        return Base64.getUrlDecoder().decode(token.text());
    }

    private static String text(byte[] bytes) {
        return Base64.getUrlEncoder().withoutPadding().encodeToString(bytes);
    }
}
