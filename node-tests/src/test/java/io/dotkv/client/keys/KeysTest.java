package io.dotkv.client.keys;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.dotkv.client.DotKv;
import io.dotkv.client.call.RefusedException;
import io.dotkv.client.data.Codec;
import io.dotkv.launcher.node.SharedNode;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

@Tag("integration")
@ExtendWith(SharedNode.class)
class KeysTest {
    private DotKv db;
    private Keys<String, String> keys;

    @BeforeEach
    void connect() {
        db = DotKv.connect(SharedNode.endpoint().toString());
        keys = db.keys();
    }

    @AfterEach
    void close() {
        db.close();
    }

    private void siblings(String key, String... values) {
        Context seen = Context.parse(keys.get(key).context().toString());
        Stream.of(values).forEach(value -> keys.put(key, value, seen));
    }

    @Test
    void anUpdateReplacesWhatItHasReadAndKeepsAConcurrentValue() {
        siblings("k", "a", "b");
        String written = keys.update("k", values -> {
            keys.put("k", "concurrent");
            return String.join("+", values);
        });
        assertThat(written).isEqualTo("b+a");
        assertThat(keys.get("k").values()).containsExactly("b+a", "concurrent");
    }

    @Test
    void anUpdateKeepsTheExpiryUnlessASiblingHasNone() {
        keys.put("k", "v", PutOptions.DEFAULT.withTtl(Duration.ofHours(1)));
        Instant end = keys.get("k").stored().getFirst().expiresAt().orElseThrow();
        keys.update("k", _ -> "w");
        GetResult<String> updated = keys.get("k");
        assertThat(updated.stored().getFirst().expiresAt()).contains(end);

        keys.put("k", "short", PutOptions.DEFAULT.withContext(updated.context()).withExpiresAt(end));
        keys.put("k", "lasting", updated.context());
        keys.update("k", _ -> "x");
        assertThat(keys.get("k").stored().getFirst().expiresAt()).isEmpty();
    }

    @Test
    void anUpdateOfJsonKeepsTheNumbersThatItDoesNotChange() {
        String json = "{\"id\":9007199254740993,\"n\":3}";
        keys.put("k", json);
        db.keys(Codec.json(Object.class)).update("k", List::getFirst);
        assertThat(keys.get("k").values()).containsExactly(json);
    }

    @Test
    void jsonWithHalfASurrogatePairIsRead() {
        keys.put("k", "\"cut \\ud83d\"");
        assertThat(db.keys(Codec.json(String.class)).get("k").values()).containsExactly("cut \ud83d");
    }

    @Test
    void anUpdateWhoseFunctionFailsWritesNothing() {
        keys.put("k", "v");
        assertThatThrownBy(() -> keys.update("k", values -> values.get(1)))
                .isInstanceOf(IndexOutOfBoundsException.class);
        assertThatIllegalArgumentException()
                .isThrownBy(() -> keys.update("k", _ -> "w", PutOptions.DEFAULT.ifAbsent()));
        assertThat(keys.get("k").values()).containsExactly("v");
    }

    @Test
    void aSessionReplacesAndDeletesOnlyWhatItHasSeen() {
        Keys<String, String> session = keys.session();
        session.put("k", "mine");
        keys.put("k", "theirs");
        session.put("k", "mine again");
        assertThat(keys.get("k").values()).containsExactly("mine again", "theirs");
        session.delete("k");
        assertThat(session.getMany(List.of("k")).getFirst().get().values()).containsExactly("theirs");
        session.put("k", "merged");
        assertThat(keys.get("k").values()).containsExactly("merged");
    }

    @Test
    void aFullSessionForgetsTheKeyThatWasUsedLeastRecently() {
        Session session = new Session(300);
        List<ByteString> names =
                Stream.of("a", "b", "c").map(ByteString::copyFromUtf8).toList();
        session.answered(names.get(0), "A");
        session.answered(names.get(1), "B");
        session.contextFor(names.get(0), "");
        session.answered(names.get(2), "C");
        assertThat(names.stream().map(name -> session.contextFor(name, ""))).containsExactly("A", "", "C");
    }

    @Test
    void aFailedConditionShowsTheKeyAndHasNoContextForABlindWrite() {
        keys.put("k", "first");
        PutResult<String> second = keys.put("k", "second", PutOptions.DEFAULT.ifAbsent());
        assertThat(second.conditionFailed()).isTrue();
        assertThat(second.current().orElseThrow().newest()).contains("first");
        assertThatIllegalArgumentException().isThrownBy(() -> keys.put("k", "third", second.context()));
    }

    @Test
    void anExpiryIsSetChangedAndRemoved() {
        Instant time = Instant.parse("2099-01-31T12:00:00Z");
        keys.put("k", "v", PutOptions.DEFAULT.withTtl(Duration.ofHours(1)));
        assertThat(keys.get("k").stored().getFirst().expiresAt().orElseThrow()).isBefore(time);
        keys.expire("k", time);
        assertThat(keys.get("k").stored().getFirst().expiresAt()).contains(time);
        keys.persist("k");
        assertThat(keys.get("k").stored().getFirst().expiresAt()).isEmpty();
    }

    @Test
    void eachKeyOfSeveralBatchesHasItsOwnResult() {
        db.keys(Codec.bytes()).put("binary", new byte[] {-1});
        keys.put("last", "v");
        List<String> names = new ArrayList<>(List.of("", "binary"));
        names.addAll(Collections.nCopies(1000, "last"));
        List<KeyResult<String, GetResult<String>>> results = keys.getMany(names);
        assertThat(results).extracting(KeyResult::key).isEqualTo(names);
        assertThatThrownBy(results.get(0)::get).isInstanceOf(RefusedException.class);
        assertThatIllegalArgumentException().isThrownBy(results.get(1)::get);
        assertThat(results.getLast().get().newest()).contains("v");
        assertThat(keys.putMany(Map.of())).isEmpty();
    }

    @Test
    void afterABatchThatFailedWhollyTheRestIsNotSent() {
        db.close();
        assertThat(keys.deleteMany(Collections.nCopies(1001, "k")).stream()
                        .map(result -> result.failure().orElseThrow().reason())
                        .distinct())
                .containsExactly("CLIENT_CLOSED", "NOT_SENT");
    }

    @Test
    void aScanReadsItsPagesWhenTheyAreNeeded() {
        keys.putMany(Map.of("a1", "1", "a2", "2", "b", "3")).forEach(KeyResult::get);
        Scan scan = Scan.prefix("a").withPageSize(1);
        Iterator<String> found = keys.scanKeys(scan).iterator();
        assertThat(found.next()).isEqualTo("a1");
        keys.put("a3", "late");
        assertThat(found).toIterable().containsExactly("a2", "a3");
        assertThat(keys.scan(scan.from("a2").reversed()).flatMap(entry -> entry.values().stream()))
                .containsExactly("late", "2");
        assertThat(keys.count(scan)).isEqualTo(3);
        assertThat(keys.count(scan, counted -> counted < 2)).isEqualTo(2);
    }

    @Test
    void aKeyThatIsLargerThanAPageIsReadWhole() {
        siblings("k", "a".repeat(40_000), "b".repeat(40_000));
        Scan scan = Scan.all().withMaxPageBytes(64 << 10);
        KeyEntry<String, String> entry = keys.scan(scan).findFirst().orElseThrow();
        List<String> rest =
                keys.get("k", GetOptions.DEFAULT.withDots(entry.leftOut())).values();
        assertThat(Stream.concat(entry.values().stream(), rest.stream()).map(value -> value.charAt(0)))
                .containsExactly('b', 'a');
        assertThat(keys.scanContents(scan).findFirst().orElseThrow().content().register())
                .hasSize(2);
    }
}
