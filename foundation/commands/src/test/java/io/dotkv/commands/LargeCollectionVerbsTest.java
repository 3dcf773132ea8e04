package io.dotkv.commands;

import static io.dotkv.commands.TestedKey.bytesOf;
import static io.dotkv.commands.TestedKey.itemsOf;
import static org.assertj.core.api.Assertions.assertThat;

import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.collections.Element;
import io.dotkv.kernel.collections.KeyState;
import io.dotkv.kernel.collections.Kind;
import io.dotkv.kernel.collections.Range;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class LargeCollectionVerbsTest {

    private final TestedKey key = new TestedKey();

    /** How many elements a command reads or skips. */
    private long stepsOf(String verb, Object... arguments) {
        long[] steps = {0};
        KeyState counting = (KeyState) Proxy.newProxyInstance(
                getClass().getClassLoader(), new Class<?>[] {KeyState.class}, (_, method, given) -> {
                    steps[0] += method.getName().equals("walk") ? (long) given[3] : 0;
                    Object result = method.invoke(key.value, given);
                    return result instanceof Iterator<?> walk ? counted(walk, steps) : result;
                });
        assertThat(TestedKey.command(verb, List.of(arguments)).run(key.slot(counting)))
                .isNotInstanceOf(Reply.Failed.class);
        return steps[0];
    }

    private static Iterator<Object> counted(Iterator<?> walk, long[] steps) {
        return new Iterator<>() {
            @Override
            public boolean hasNext() {
                return walk.hasNext();
            }

            @Override
            public Object next() {
                steps[0]++;
                return walk.next();
            }
        };
    }

    @Test
    void workAtTheEndsOfAListDoesNotWalkIt() {
        key.run("rpush", TestedKey.names(1_000));
        assertThat(List.of(
                        stepsOf("rpush", "x"),
                        stepsOf("rpop"),
                        stepsOf("lindex", 998),
                        stepsOf("lset", -2, "x"),
                        stepsOf("lrange", 997, 5_000),
                        stepsOf("ltrim", 1, -3),
                        stepsOf("ltrim", 1, 0),
                        stepsOf("lrem", -1, "m998")))
                .allMatch(steps -> steps <= 3);
    }

    @Test
    void aSearchOfAListEndsAtItsLimit() {
        key.run("rpush", "x");
        Element only = key.value.walk(Kind.LIST, Range.ALL, false, 0).next();
        KeyState endless = (KeyState) Proxy.newProxyInstance(
                getClass().getClassLoader(),
                new Class<?>[] {KeyState.class},
                (_, method, given) -> method.getName().equals("walk")
                        ? Stream.generate(() -> only).iterator()
                        : method.invoke(key.value, given));

        assertThat(List.of(
                        TestedKey.command("lpos", List.of("y")),
                        TestedKey.command("lrem", List.of(0, "y")),
                        TestedKey.command("linsert", List.of("after", "y", "z"))))
                .map(search -> search.run(key.slot(endless)))
                .containsOnly(Allowance.SEARCH_TOO_LONG);
    }

    @Test
    void randomMembersCostByTheirNumber() {
        key.run("sadd", TestedKey.names(2_000));
        assertThat(stepsOf("spop")).isLessThanOrEqualTo(16);
        assertThat(stepsOf("srandmember", -10)).isLessThanOrEqualTo(200);
        assertThat(itemsOf(key.run("srandmember", 400))).hasSize(400).doesNotHaveDuplicates();
        assertThat(key.text("srandmember", -Long.MAX_VALUE)).endsWith("ask for fewer elements");
    }

    @ParameterizedTest
    @ValueSource(ints = {10, 130})
    void everyMemberIsDrawn(int size) {
        key.run("sadd", TestedKey.names(size));
        assertThat(Stream.generate(() -> key.text("srandmember"))
                        .limit(30L * size)
                        .distinct())
                .hasSize(size);
    }

    @Test
    void aScanReturnsOnceWhatStaysWhileOthersComeAndGo() {
        key.run("sadd", TestedKey.names(300));
        List<String> seen = new ArrayList<>();
        String cursor = "0";
        do {
            List<Reply> page = itemsOf(key.run("sscan", cursor, "match", "m*", "count", 20));
            assertThat(itemsOf(page.get(1))).hasSizeLessThanOrEqualTo(20);
            itemsOf(page.get(1)).forEach(name -> seen.add(TestedKey.textOf(name)));
            key.run("srem", "x" + cursor);
            cursor = TestedKey.textOf(page.getFirst());
            key.run("sadd", "x" + cursor);
            assertThat(Long.parseLong(cursor)).as("exact as a double").isLessThan(1L << 53);
        } while (!cursor.equals("0"));
        assertThat(seen).hasSize(300).doesNotHaveDuplicates();
    }

    @Test
    void aFewLargeFieldsAreScannedInPagesToo() {
        IntStream.range(0, 20)
                .forEach(field -> key.run("hset", field, Bytes.wrap(new byte[TestedKey.MAX_VALUE_BYTES])));
        assertThat(itemsOf(itemsOf(key.run("hscan", 0)).get(1))).hasSize(2);
    }

    @ParameterizedTest
    @ValueSource(strings = {"sadd", "hset", "zadd", "rpush"})
    void pagesThatAreLoadedMakeTheSameKey(String verb) {
        key.run(verb, IntStream.range(0, 100).boxed().toArray());
        key.run("expire", 100);
        String kind = String.valueOf(key.value.kind());
        TestedKey copy = new TestedKey();
        copy.run("set", "replaced");
        Bytes cursor = Bytes.EMPTY;
        do {
            List<Reply> page = itemsOf(key.run(".page", kind, cursor, 7));
            List<Object> words = new ArrayList<>(
                    List.of(kind, cursor.isEmpty() ? 1 : 0, cursor.isEmpty() ? TestedKey.textOf(page.get(2)) : "-1"));
            itemsOf(page.get(3)).forEach(word -> words.add(bytesOf(word)));
            assertThat(copy.run(".load", words.toArray())).isEqualTo(Reply.of(copy.value.size(Kind.valueOf(kind))));
            cursor = bytesOf(page.getFirst());
        } while (!cursor.isEmpty());
        assertThat(copy.run(".describe")).isEqualTo(key.run(".describe"));
        if (Kind.valueOf(kind).isOrdered()) {
            assertThat(copy.value.encode()).isEqualTo(key.value.encode());
        } else {
            assertThat(copy.run(".page", kind, "", 100)).isEqualTo(key.run(".page", kind, "", 100));
        }
    }
}
