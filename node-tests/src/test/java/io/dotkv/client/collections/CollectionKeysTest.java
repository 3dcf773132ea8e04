package io.dotkv.client.collections;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import io.dotkv.client.DotKv;
import io.dotkv.client.call.RefusedException;
import io.dotkv.client.data.Content;
import io.dotkv.client.data.DataType;
import io.dotkv.client.data.Page;
import io.dotkv.client.data.StreamEntry;
import io.dotkv.launcher.node.SharedNode;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Function;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

@Tag("integration")
@ExtendWith(SharedNode.class)
class CollectionKeysTest {

    /** More than stay in the row of their key. */
    private static final List<String> MANY =
            IntStream.range(0, 100).mapToObj(Integer::toString).toList();

    private DotKv db;
    private CollectionKeys<String, String> collections;

    @BeforeEach
    void connect() {
        db = DotKv.connect(SharedNode.endpoint().toString());
        collections = db.collections();
    }

    @AfterEach
    void close() {
        db.close();
    }

    private static void assertRefused(String reason, Runnable call) {
        assertThatExceptionOfType(RefusedException.class)
                .isThrownBy(call::run)
                .extracting(RefusedException::reason)
                .isEqualTo(reason);
    }

    @Test
    void aStreamIsInspectedAndReadWithoutAConstantInTheReleasedEnums() {
        String id = collections.stream("k").append(Map.of("page", "home"));
        assertRefused("WRONG_KIND", () -> collections.describe("k"));
        assertThat(collections.inspect("k")).contains(new StoredInfo(StoredKind.STREAM, 1, Optional.empty()));
        Content<String> content = db.types().read("k").content();
        assertThat(content.types()).containsExactly(DataType.UNKNOWN);
        assertThat(content.list()).isEmpty();
        assertThat(content.stream()).extracting(StreamEntry::id).containsExactly(id);
    }

    @Test
    void aSetCountsWhatChangesAndIsReadInPages() {
        StoredSet<String> set = collections.set("k");
        assertThat(set.addAll(MANY)).isEqualTo(100);
        assertThat(List.of(set.add("7"), set.add(""), set.remove(""), set.remove("")))
                .containsExactly(false, true, true, false);
        assertThat(set.removeAll(List.of("0", "99", "none"))).isEqualTo(2);
        assertThat(List.of(set.contains("98"), set.contains("99"))).containsExactly(true, false);
        assertThat(set.size()).isEqualTo(98);
        assertThat(set.stream(ElementRange.ALL.withPageSize(30)))
                .containsExactlyInAnyOrderElementsOf(MANY.subList(1, 99));
        assertThat(set.stream(ElementRange.ALL.withPageSize(30).withLimit(31)))
                .hasSize(31)
                .doesNotHaveDuplicates();
    }

    @Test
    void theSetOfAKeyIsThatOfItsDataTypes() {
        db.types().addElement("k", "a");
        collections.set("k").add("b");
        assertThat(collections.set("k")).containsExactlyInAnyOrder("a", "b");
        assertThat(db.types().elements("k")).containsExactly("a", "b");
    }

    @Test
    void aHashHasValuesAndIntegers() {
        StoredHash<String, String> hash = collections.hash("k");
        assertThat(hash.putAll(Map.of("name", "ada", "empty", "", "visits", "2")))
                .isEqualTo(3);
        assertThat(hash.put("name", "bob")).isFalse();
        assertThat(hash.increment("visits", -5)).isEqualTo(-3);
        assertRefused("CHANGE_IMPOSSIBLE", () -> hash.increment("name", 1));
        assertThat(hash.getAll(List.of("visits", "none", "empty")))
                .containsExactly(Map.entry("visits", "-3"), Map.entry("empty", ""));
        assertThat(hash.remove("empty")).isTrue();
        assertThat(hash.get("empty")).isEmpty();
        assertThat(hash).containsExactlyInAnyOrder(Map.entry("name", "bob"), Map.entry("visits", "-3"));
    }

    @Test
    void aSortedSetHasRangesByScoreAndByRank() {
        StoredSortedSet<String> board = collections.sortedSet("k");
        board.addAll(MANY.stream()
                .map(member -> new Scored<>(member, Double.parseDouble(member)))
                .toList());
        Function<ElementRange, Stream<String>> members =
                range -> board.stream(range.withPageSize(2)).map(Scored::member);
        ElementRange open = ElementRange.ALL.above(61).below(67);
        assertThat(members.apply(open)).containsExactly("62", "63", "64", "65", "66");
        assertThat(members.apply(open.withMinScore(61).withMaxScore(63).reversed()))
                .containsExactly("63", "62", "61");
        assertThat(members.apply(open.reversed().withOffset(1).withLimit(3))).containsExactly("65", "64", "63");
        assertThat(members.apply(ElementRange.ALL.withOffset(97))).containsExactly("97", "98", "99");
        assertThat(members.apply(open.withMinScore(70))).isEmpty();
        assertThat(members.apply(ElementRange.ALL.withOffset(Long.MAX_VALUE))).isEmpty();
        assertThat(board.rank("70")).hasValue(70);
        assertThat(board.reverseRank("70")).hasValue(29);
        assertThat(board.rank("none")).isEmpty();
    }

    @Test
    void scoresKeepEveryBit() {
        StoredSortedSet<String> board = collections.sortedSet("k");
        List<Scored<String>> ascending = Stream.of(
                        Double.NEGATIVE_INFINITY, -1e300, 0.0, Double.MIN_VALUE, 0.1 + 0.2, 0x1p63, Double.MAX_VALUE)
                .map(score -> new Scored<>(score.toString(), score))
                .toList();
        board.addAll(ascending);
        assertThat(board.score("0.0")).hasValue(0);
        assertThat(board.increment("top", Double.POSITIVE_INFINITY)).isInfinite();
        assertRefused("CHANGE_IMPOSSIBLE", () -> board.increment("top", Double.NEGATIVE_INFINITY));
        assertThat(board.popMax(1)).containsExactly(new Scored<>("top", Double.POSITIVE_INFINITY));
        assertThat(board.popMin(100)).isEqualTo(ascending);
        assertThat(collections.describe("k")).isEmpty();
    }

    @Test
    void aListIsPushedAndPoppedAtBothEnds() {
        StoredList<String> list = collections.list("k");
        assertThat(list.popFront()).isEmpty();
        list.pushAllBack(MANY);
        assertThat(list.pushAllFront(List.of("b", "a"))).isEqualTo(102);
        assertThat(list.popFront(2)).containsExactly("a", "b");
        assertThat(list.stream(ElementRange.ALL.withPageSize(33))).containsExactlyElementsOf(MANY);
        assertThat(list.popBack()).contains("99");
        assertThat(list.stream(ElementRange.ALL.reversed().withOffset(1).withLimit(2)))
                .containsExactly("97", "96");
    }

    @Test
    void aPopEndsBeforeItsAnswerIsTooLargeForADefaultClient() {
        StoredList<String> list = collections.list("k");
        list.pushAllBack(Collections.nCopies(3, "v".repeat(600_000)));
        assertThat(list.popFront(3).size()).isEqualTo(2);
        assertThat(list.size()).isEqualTo(1);
    }

    @Test
    void aWriteThatIsRepeatedUnderItsIdCountsOnceForEachKey() {
        CollectionKeys<String, String> named =
                collections.withRequestId(UUID.randomUUID().toString());
        for (String key : List.of("k", "k", "other")) {
            assertThat(named.list(key).pushAllBack(List.of("a", "b"))).isEqualTo(2);
        }
        assertThat(List.of(named.list("k").popFront(), named.list("k").popFront()))
                .containsOnly(Optional.of("a"));
        assertThat(collections.list("k")).containsExactly("b");
        assertThat(collections.list("other")).containsExactly("a", "b");
    }

    @Test
    void aWholeCollectionExpiresAndIsDeleted() {
        Instant later = Instant.parse("2100-01-01T00:00:00Z");
        assertThat(collections.expire("k", later)).isFalse();
        collections.set("k").addAll(MANY);
        assertThat(collections.expire("k", later)).isTrue();
        collections.set("k").add("more");
        assertThat(collections.describe("k")).contains(new CollectionInfo(CollectionKind.SET, 101, Optional.of(later)));
        assertThat(List.of(collections.persist("k"), collections.persist("k"))).containsExactly(true, false);
        assertRefused("WRONG_KIND", () -> collections.list("k").size());
        assertThat(List.of(collections.delete("k"), collections.delete("k"))).containsExactly(true, false);
        collections.list("k").pushBack("a");
        collections.expire("k", Instant.parse("2000-01-01T00:00:00Z"));
        assertThat(collections.describe("k")).isEmpty();
    }

    @Test
    void aTokenFitsOnlyItsOwnScan() {
        StoredList<String> list = collections.list("k");
        list.pushAllBack(List.of("a", "b", "c"));
        String token = list.page(ElementRange.ALL.withPageSize(1)).nextToken().orElseThrow();
        assertThat(list.page(ElementRange.ALL.after(token))).isEqualTo(new Page<>(List.of("b", "c"), Optional.empty()));
        assertRefused(
                "MISPLACED_TOKEN", () -> list.page(ElementRange.ALL.reversed().after(token)));
        assertRefused("MISPLACED_TOKEN", () -> collections.list("other").page(ElementRange.ALL.after(token)));
        assertRefused(
                "MALFORMED_TOKEN", () -> list.page(ElementRange.ALL.after(token.substring(0, token.length() - 4))));
    }
}
