package io.dotkv.client.strict;

import static io.dotkv.client.strict.StrictOptions.DEFAULT;
import static io.dotkv.client.strict.StrictOptions.ifAbsent;
import static io.dotkv.client.strict.StrictOptions.ifFound;
import static io.dotkv.client.strict.StrictOptions.ifValue;
import static io.dotkv.client.strict.StrictOptions.ifVersion;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.dotkv.client.DotKv;
import io.dotkv.client.call.RefusedException;
import io.dotkv.client.data.Bytes;
import io.dotkv.client.data.Codec;
import io.dotkv.client.data.StrictEntry;
import io.dotkv.client.internal.StrictRows;
import io.dotkv.launcher.node.SharedNode;
import io.dotkv.storage.api.strict.KeySpace;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

@Tag("integration")
@ExtendWith(SharedNode.class)
class StrictTest {
    private static final Duration HOUR = Duration.ofHours(1);

    private final String tag = "{" + UUID.randomUUID() + "}";
    private final String key = tag + "a";
    private final String other = tag + "b";
    private DotKv db;
    private Strict<String> strict;

    @BeforeEach
    void connect() {
        db = DotKv.connect(SharedNode.endpoint().toString()).withTimeout(Duration.ofMinutes(1));
        strict = db.strict();
    }

    @AfterEach
    void close() {
        db.close();
    }

    @Test
    void aConditionThatFailsIsAResultWithTheCurrentEntry() {
        assertThat(strict.put(key, "ann", ifFound()))
                .isEqualTo(
                        new StrictResult<>(StrictVerdict.CONDITION_FAILED, 0, OptionalLong.empty(), Optional.empty()));
        long version = strict.put(key, "ann", ifAbsent()).version();

        assertThat(strict.put(key, "ben", ifAbsent()).current())
                .isEqualTo(strict.get(key))
                .contains(new StrictEntry<>(key, "ann", version, Optional.empty()));
        assertThat(strict.put(key, "", ifVersion(version)).version()).isGreaterThan(version);
        assertThat(strict.delete(key, ifValue("ann")).isApplied()).isFalse();
        assertThat(strict.delete(key, ifValue("")).isApplied()).isTrue();
        assertThat(strict.get(key)).isEmpty();
    }

    @Test
    void anIncrementKeepsItsBoundsAndCountsOnceUnderOneId() {
        StrictOptions once = DEFAULT.withRequestId(UUID.randomUUID().toString());

        assertThat(List.of(strict.increment(key, 5, once), strict.increment(key, 5, once)))
                .allMatch(result -> result.number().equals(OptionalLong.of(5)));
        assertThat(strict.increment(key, -6, DEFAULT.withMin(0)).verdict()).isEqualTo(StrictVerdict.OUT_OF_BOUNDS);
        assertThat(strict.increment(key, -5).number()).hasValue(0);
    }

    @Test
    void aTimeToLiveIsSetKeptByAnUpdateAndRemoved() {
        assertThat(strict.expire(key, HOUR).isApplied()).isFalse();
        strict.put(key, "a", DEFAULT.withTtl(HOUR));
        strict.update(key, value -> value.orElseThrow() + "b");
        assertThat(strict.get(key).flatMap(StrictEntry::ttl)).isPresent();

        strict.persist(key);
        assertThat(strict.get(key).flatMap(StrictEntry::ttl)).isEmpty();
        strict.expire(key, HOUR);
        assertThat(strict.get(key).flatMap(StrictEntry::ttl)).isPresent();
    }

    @Test
    void aBatchChangesAllOrNone() {
        strict.put(key, "10");
        Consumer<StrictBatch<String>> transfer = batch ->
                batch.increment(other, 7).increment(key, -7, DEFAULT.withMin(0)).get(tag + "none");

        assertThat(strict.batch(transfer).numbers()).containsExactly(7L, 3L);
        StrictBatchResult<String> refused = strict.batch(transfer);

        assertThat(refused.verdict()).isEqualTo(StrictVerdict.OUT_OF_BOUNDS);
        assertThat(refused.current()).containsOnlyKeys(key, other, tag + "none");
        assertThat(refused.current().values())
                .map(entry -> entry.map(StrictEntry::value).orElse("none"))
                .containsExactly("7", "3", "none");
    }

    @Test
    void concurrentUpdatesLoseNothing() {
        Strict<Integer> numbers = db.strict(Codec.json(Integer.class));

        List<CompletableFuture<Integer>> updates = IntStream.range(0, 12)
                .mapToObj(each -> numbers.async()
                        .update(key, value -> value.orElse(0) + 1)
                        .toCompletableFuture())
                .toList();

        assertThat(updates.stream().map(CompletableFuture::join).sorted())
                .containsExactlyElementsOf(IntStream.rangeClosed(1, 12).boxed().toList());
    }

    @Test
    void anUpdateBeginsAgainAfterAConflictAndEndsWithWhatItsFunctionThrows() {
        assertThat(strict.update(key, value -> {
                    strict.put(key, "theirs", ifAbsent());
                    return value.orElse("nothing") + " and mine";
                }))
                .isEqualTo("theirs and mine");

        assertThatThrownBy(() -> strict.update(other, Optional::orElseThrow)).hasMessage("No value present");
        assertThat(strict.get(other)).isEmpty();
    }

    @Test
    void aSequenceReturnsNoNumberTwice() {
        assertThat(strict.next(key)).isEqualTo(1);
        assertThat(strict.next(key, SequenceOptions.DEFAULT.withCount(10))).isEqualTo(2);
        assertThat(strict.next(key, SequenceOptions.DEFAULT.withCache(100).after(11)))
                .isEqualTo(12);
    }

    @Test
    void aScanReadsAllPages() {
        String prefix = UUID.randomUUID().toString();
        Bytes binary = Bytes.copyOf(new byte[] {(byte) 0xff});
        List<String> keys = List.of(prefix + 1, prefix + 2, prefix + 3);
        keys.forEach(each -> db.strict(Codec.binary()).put(each, binary));
        StrictScan scan = StrictScan.prefix(prefix).withPageSize(1);

        assertThat(strict.scanKeys(scan)).containsExactlyElementsOf(keys);
        assertThat(db.strict(Codec.binary()).scan(scan).map(StrictEntry::value))
                .containsExactly(binary, binary, binary);
    }

    @Test
    void whatDoesNotFitIsRefusedAndNotIgnored() {
        assertThatIllegalArgumentException().isThrownBy(() -> strict.put(key, "v", DEFAULT.withMin(0)));
        assertThatIllegalArgumentException().isThrownBy(() -> strict.delete(key, DEFAULT.withTtl(HOUR)));
        assertThatIllegalArgumentException().isThrownBy(() -> strict.get("half \ud800"));
        assertThatIllegalArgumentException().isThrownBy(() -> strict.batch(batch -> batch.json("[")));
        assertThatThrownBy(() -> strict.batch(batch -> batch.delete(key).delete("untagged")))
                .isInstanceOf(RefusedException.class);
        assertThatThrownBy(() -> strict.batch(batch -> {})).isInstanceOf(RefusedException.class);
    }

    @Test
    void callsAreRoutedByTheRowsThatNodesUse() {
        for (String name : List.of("plain", "{a}b", "ä{ö}{c}", "{}a{b}", "}{open", "{{a}}")) {
            var bytes = io.dotkv.kernel.Bytes.utf8(name);
            assertThat(List.of(
                            StrictRows.ofKey(name),
                            StrictRows.ofSequence(name),
                            StrictRows.ofLease(name),
                            StrictRows.ofLock(name)))
                    .isEqualTo(Stream.of(
                                    KeySpace.KEYS.row(KeySpace.groupOf(bytes)),
                                    KeySpace.SEQUENCES.row(bytes),
                                    KeySpace.LEASES.row(bytes),
                                    KeySpace.LOCKS.row(bytes))
                            .map(row -> ByteString.copyFrom(row.bytes().array()))
                            .toList());
        }
    }
}
