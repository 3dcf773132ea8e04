package io.dotkv.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dotkv.client.call.RefusedException;
import io.dotkv.client.collections.CollectionKeys;
import io.dotkv.client.keys.DeleteOptions;
import io.dotkv.client.keys.Keys;
import io.dotkv.client.keys.PutOptions;
import io.dotkv.client.strict.StrictOptions;
import io.dotkv.client.types.UpdateOptions;
import io.dotkv.launcher.node.SharedNode;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.stream.IntStream;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** A node tells the retry of a write from another write under the same id. */
@Tag("integration")
@ExtendWith(SharedNode.class)
class RequestIdsTest {
    private static final Duration HOUR = Duration.ofHours(1);

    private final String id = UUID.randomUUID().toString();

    @AutoClose
    private DotKv db;

    @BeforeEach
    void connect() {
        db = DotKv.connect(SharedNode.endpoint().toString());
    }

    private static void assertReused(ThrowingCallable write) {
        assertThatThrownBy(write)
                .hasMessageContaining("Use a new id")
                .isInstanceOfSatisfying(
                        RefusedException.class,
                        refused -> assertThat(refused.reason()).isEqualTo("REQUEST_ID_REUSED"));
    }

    @Test
    void aPutIsRepeatedWithAnotherContextAndExpiryButNotWithAnotherValue() {
        Keys<String, String> keys = db.keys();
        keys.put("k", "first", PutOptions.DEFAULT.withRequestId(id).withTtl(HOUR));
        keys.put("k", "later");
        PutOptions again = PutOptions.DEFAULT.asRetryOf(id);

        keys.put("k", "first", again.withContext(keys.get("k").context()).withTtl(HOUR.plus(HOUR)));
        assertReused(() -> keys.put("k", "other", again));
        assertReused(() -> keys.put("k", "other", PutOptions.DEFAULT.withRequestId(id)));
        assertReused(
                () -> keys.putMany(Map.of("k", "other"), _ -> again).getFirst().get());
        assertReused(() -> keys.delete("k", DeleteOptions.DEFAULT.withRequestId(id)));

        assertThat(keys.get("k").values()).containsExactly("later");
    }

    @Test
    void aDeleteIsRepeatedWithAnotherContextButIsNoPut() {
        Keys<String, String> keys = db.keys();
        keys.put("k", "first");
        keys.delete("k", DeleteOptions.DEFAULT.withRequestId(id));
        keys.put("k", "later");

        keys.delete(
                "k",
                DeleteOptions.DEFAULT.asRetryOf(id).withContext(keys.get("k").context()));
        assertReused(() -> keys.put("k", "", PutOptions.DEFAULT.withRequestId(id)));

        assertThat(keys.get("k").values()).containsExactly("later");
    }

    private void addToFields(List<String> fields, long amount, UpdateOptions options) {
        db.types()
                .update(
                        "k",
                        key -> fields.forEach(name -> key.field(name).counter().add(amount)),
                        options);
    }

    @Test
    void anUpdateIsRepeatedWithItsFieldsInAnotherOrderButNotWithOtherChanges() {
        addToFields(
                List.of("a", "b"), 1, UpdateOptions.DEFAULT.withRequestId(id).withTtl(HOUR));
        UpdateOptions again = UpdateOptions.DEFAULT.asRetryOf(id);

        addToFields(List.of("b", "a"), 1, again.withTtl(HOUR.plus(HOUR)));
        assertReused(() -> addToFields(List.of("a", "b"), 2, again));
        assertReused(() -> addToFields(List.of("a", "c"), 1, again));

        assertThat(db.types().read("k").content().field("a").counter()).isEqualTo(1);
    }

    @Test
    void anUpdateOfALargeSetIsNotRepeatedWithAnotherElement() {
        db.collections()
                .set("k")
                .addAll(IntStream.range(0, 500).mapToObj(Integer::toString).toList());
        UpdateOptions named = UpdateOptions.DEFAULT.withRequestId(id);

        db.types().update("k", key -> key.set().add("a"), named);
        db.types().update("k", key -> key.set().add("a"), named);
        assertReused(() -> db.types().update("k", key -> key.set().add("b"), named));
    }

    @Test
    void aWriteOfACollectionIsRepeatedWithAnotherOrderOfMembersAndExpiryButNotWithOtherElements() {
        CollectionKeys<String, String> first = db.collections().withRequestId(id);
        CollectionKeys<String, String> again = db.collections().asRetryOf(id);
        first.set("set").addAll(List.of("a", "b"));
        first.expire("set", HOUR);
        first.hash("hash").putAll(Map.of("a", "1", "b", "2"));
        first.list("list").pushAllBack(List.of("a", "b"));
        first.increment("number", 1);

        assertThat(again.set("set").addAll(List.of("b", "a"))).isEqualTo(2);
        assertThat(again.expire("set", HOUR.plus(HOUR))).isTrue();
        assertReused(() -> again.set("set").addAll(List.of("a", "c")));
        assertReused(() -> again.hash("hash").putAll(Map.of("a", "2", "b", "1")));
        assertReused(() -> again.list("list").pushAllBack(List.of("b", "a")));
        assertReused(() -> first.increment("number", 2));

        assertThat(db.collections().set("set")).containsExactlyInAnyOrder("a", "b");
    }

    @Test
    void aStrictWriteIsNotRepeatedWithAnotherValue() {
        StrictOptions named = StrictOptions.DEFAULT.withRequestId(id);
        db.strict().put(id, "first", named);

        assertThatThrownBy(() -> db.strict().put(id, "other", named))
                .hasMessageContaining("the request id was used for another change")
                .isInstanceOfSatisfying(
                        RefusedException.class,
                        refused -> assertThat(refused.reason()).isEqualTo("CHANGE_IMPOSSIBLE"));
        assertThat(db.strict().delete(id).isApplied()).isTrue();
    }
}
