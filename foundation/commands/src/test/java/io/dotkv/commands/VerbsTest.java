package io.dotkv.commands;

import static org.assertj.core.api.Assertions.assertThat;

import io.dotkv.commands.testkit.CommandForms;
import io.dotkv.commands.testkit.RandomCommands;
import io.dotkv.commands.testkit.StreamForms;
import io.dotkv.commands.verbs.MemoryValue;
import io.dotkv.commands.verbs.Verbs;
import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.collections.Edit;
import io.dotkv.kernel.collections.Element;
import io.dotkv.kernel.collections.KeyState;
import io.dotkv.kernel.collections.Kind;
import io.dotkv.kernel.testkit.Seeds;
import java.io.IOException;
import java.lang.reflect.Proxy;
import java.math.BigDecimal;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** What the stores rely on. The replies themselves are compared with Valkey's by {@code ValkeyComparisonTest}. */
class VerbsTest {

    private final TestedKey key = new TestedKey();

    @Test
    void everyVerbHasARandomForm() {
        assertThat(Stream.concat(CommandForms.ONE_KEY.stream(), StreamForms.ONE_KEY.stream())
                        .flatMap(form ->
                                Stream.of(form.replace("=", "").split(" ", 2)[0].split("\\|", -1))))
                .containsAll(Verbs.all().stream()
                        .filter(verb -> !verb.isInternal())
                        .map(Verb::name)
                        // Valkey lacks these, so EntryDeletionTest has the replies of Redis 8.
                        .filter(name -> !List.of("xdelex", "xackdel").contains(name))
                        .toList());
    }

    @Test
    void theTableOfTheManualHasEveryVerb() throws IOException {
        String firstCells = Files.readAllLines(Path.of("../../docs/reference/redis-commands.md")).stream()
                .dropWhile(line -> !line.startsWith("| commands |"))
                .takeWhile(line -> line.startsWith("|"))
                .map(line -> line.substring(0, line.indexOf('|', 1)).toLowerCase(Locale.ROOT))
                .collect(Collectors.joining());
        assertThat(Verbs.all()).allMatch(verb -> verb.isInternal() || firstCells.contains("`" + verb.name() + "`"));
    }

    @Test
    void readersChangeNothingWritersRevealNothingAndAStoredKeyRepliesAlike() {
        Seeds.run(1, random -> {
            RandomCommands commands = new RandomCommands(random, "k", CommandForms.ONE_KEY);
            Map<String, TestedKey> keys = new HashMap<>();
            for (int done = 0; done < 600; done++) {
                List<String> words = commands.next();
                if (words.size() > 1) {
                    check(
                            keys.computeIfAbsent(words.get(1), _ -> new TestedKey()),
                            TestedKey.command(words.getFirst(), words.subList(2, words.size())));
                }
            }
        });
    }

    private static void check(TestedKey key, Command command) {
        String verb = command.verb().name();
        Bytes stored = key.value.encode();
        TestedKey copy = new TestedKey(
                stored == null
                        ? new MemoryValue()
                        : MemoryValue.decode(stored, key.value.endMillis(), Bytes.utf8("v")));
        Executed done = key.execute(command);
        if (!command.readsOldValue()) {
            TestedKey absent = new TestedKey();
            assertThat(absent.execute(command)).as(verb).isEqualTo(done);
        }
        if (stored == null && (key.value.has(Kind.LIST) || key.value.has(Kind.SORTED_SET))) {
            assertThat(command.wakesWaiters()).as(verb).isTrue();
        }
        if (done.effect() != Executed.Effect.NONE) {
            assertThat(command.events(done)).as(verb).isNotEmpty();
        }
        if (!verb.matches("spop|.rand.*")) {
            assertThat(copy.execute(command)).as(verb).isEqualTo(done);
            assertThat(copy.value.encode()).as(verb).isEqualTo(key.value.encode());
        }
        if (command.effect() == Verb.Effect.READ || done.reply() instanceof Reply.Failed) {
            assertThat(done.effect()).as(verb).isEqualTo(Executed.Effect.NONE);
        }
        if (command.effect() == Verb.Effect.WRITE) {
            assertThat(done.reply()).as(verb).isNotInstanceOfAny(Reply.Bulk.class, Reply.Real.class, Reply.Items.class);
        }
    }

    @Test
    void setAndZaddNeedTheRightToReadOnlyWithOptionsThatReveal() {
        assertThat(Stream.of("set get", "set v ex 5 nx", "zadd gt ch 1 incr")
                        .map(VerbsTest::commandOf)
                        .map(Command::effect))
                .containsOnly(Verb.Effect.WRITE);
        assertThat(Stream.of("set v GET", "set v IfEq old", "zadd xx INCR 0 m")
                        .map(VerbsTest::commandOf)
                        .map(Command::effect))
                .containsOnly(Verb.Effect.READ_WRITE);
    }

    @Test
    void whatRemovesByPositionOrAddsToAScoreIsNotRepeatedAtAnotherReplica() {
        assertThat(Stream.of("lpop", "spop", "zpopmax", "ltrim 0 1", "lrem 1 a", ".pop LIST 1", "zadd ch INCR 1 m")
                        .map(VerbsTest::commandOf))
                .noneMatch(Command::isRepeatable);
        assertThat(Stream.of("get", "incr", "rpush a", "zadd 1 incr").map(VerbsTest::commandOf))
                .allMatch(Command::isRepeatable);
    }

    @Test
    void onlyAnUnconditionalSetIgnoresTheOldValue() {
        assertThat(Stream.of("set nx", "set v PX 5", "setex 5 v").map(VerbsTest::commandOf))
                .noneMatch(Command::readsOldValue);
        assertThat(Stream.of("set v nx", "set v get", "set v keepttl", "set v pxat 1", "del")
                        .map(VerbsTest::commandOf))
                .allMatch(Command::readsOldValue);
    }

    private static Command commandOf(String line) {
        List<String> words = List.of(line.split(" ", -1));
        return TestedKey.command(words.getFirst(), words.subList(1, words.size()));
    }

    private Edit editOf(KeyState state, String verb, Object... arguments) {
        Slot slot = key.slot(state);
        assertThat(TestedKey.command(verb, List.of(arguments)).run(slot)).isNotInstanceOf(Reply.Failed.class);
        return slot.edit();
    }

    @Test
    void aPlainSetDoesNotLookAtTheKey() {
        KeyState untouchable = (KeyState)
                Proxy.newProxyInstance(getClass().getClassLoader(), new Class<?>[] {KeyState.class}, (_, method, _) -> {
                    throw new AssertionError(method.getName());
                });
        Edit edit = editOf(untouchable, "set", "v", "ex", 5);
        assertThat(edit.clears()).isTrue();
        assertThat(edit.string()).isEqualTo(Bytes.utf8("v"));
        assertThat(edit.expiry()).hasValue(key.nowMillis + 5_000);
    }

    @Test
    void anIncrementNamesItsExactAmount() {
        assertThat(editOf(key.value, "decrby", 3).amount()).hasValue(-3);
        Bytes name = Bytes.utf8("m");
        assertThat(editOf(key.value, "hincrby", name, 4).elements().values())
                .containsExactly(new Edit.Add(Element.field(name, Bytes.utf8("4")), BigDecimal.valueOf(4)));
        key.run("zadd", "1e16", name);
        assertThat(editOf(key.value, "zincrby", "2.5", name).elements().values())
                .containsExactly(new Edit.Add(Element.scored(name, 1e16 + 2), BigDecimal.TWO));
        assertThat(editOf(key.value, "zincrby", "inf", name).elements().values())
                .containsExactly(new Edit.Put(Element.scored(name, Double.POSITIVE_INFINITY)));
    }

    @Test
    void aMemberThatIsAddedAgainIsWrittenButIsNoVisibleChange() {
        key.run("sadd", "a");
        Edit edit = editOf(key.value, "sadd", "a");
        assertThat(edit.elements().values()).containsExactly(new Edit.Put(Element.member(Bytes.utf8("a"))));
        assertThat(edit.isVisible()).isFalse();
        assertThat(editOf(key.value, "sadd", "b", "a", "b").isVisible()).isTrue();
    }

    @Test
    void aKeyIsGoneAtItsTimeAndAnEmptiedOneLosesItsExpiry() {
        key.run("set", "v", "px", 1_500);
        assertThat(key.text("ttl")).isEqualTo("2");
        key.nowMillis += 1_499;
        assertThat(key.text("pttl")).isEqualTo("1");
        key.nowMillis++;
        assertThat(key.text("get")).isEqualTo("nil");
        key.run("rpush", "a");
        key.run("expire", 10);
        assertThat(key.execute(TestedKey.command("lpop", List.of())).effect()).isEqualTo(Executed.Effect.DELETED);
        key.run("rpush", "b");
        assertThat(key.text("ttl")).isEqualTo("-1");
    }

    @Test
    void whatIsTooLargeIsRefusedAndChangesNothing() {
        Bytes most = Bytes.wrap(new byte[TestedKey.MAX_VALUE_BYTES]);
        key.run("set", most);
        assertThat(List.of(
                        key.text("append", "x"),
                        key.text("setrange", Long.MAX_VALUE, "x"),
                        key.text("setbit", 1L << 31, 1)))
                .containsOnly(
                        "-ERR string exceeds maximum allowed size (1048576 bytes); --max-value-bytes allows up to 16 MiB");
        key.run("del");
        assertThat(key.text("zadd", 1, "a", 2, most.concat(Bytes.utf8("x"))))
                .startsWith("-ERR member or field exceeds");
        assertThat(key.text("rpush", Collections.nCopies(17, most).toArray()))
                .isEqualTo("-" + Allowance.CHANGE_TOO_LARGE.text());
        assertThat(key.text("exists")).isEqualTo("0");
        IntStream.range(0, 17).forEach(_ -> key.run("rpush", most));
        assertThat(List.of(key.text("lrange", 0, -1), key.text("lpop", 17)))
                .allMatch(text -> text.equals("-" + Allowance.REPLY_TOO_LARGE.text()));
        assertThat(key.text("llen")).isEqualTo("17");
        assertThat(key.text(".plan", "ltrim", 1, 0)).isEqualTo("nil");
        assertThat(editOf(key.value, "ltrim", 1, 0).clears()).isTrue();
    }

    /** A node takes a verb that it does not know for a malformed call. */
    @Test
    void theLastReleaseKnowsEveryVerbThatNeedsNoFeature() {
        assertThat(Verbs.all())
                .filteredOn(verb -> Verbs.featureOf(verb) == null)
                .as("a new verb needs a Feature, without which no coordinator sends it")
                .hasSize(172);
    }
}
