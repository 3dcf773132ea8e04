package io.dotkv.commands.steps;

import static org.assertj.core.api.Assertions.assertThat;

import io.dotkv.commands.Allowance;
import io.dotkv.commands.Argument;
import io.dotkv.commands.Command;
import io.dotkv.commands.CommandId;
import io.dotkv.commands.Reply;
import io.dotkv.commands.Verb;
import io.dotkv.commands.testkit.CommandForms;
import io.dotkv.commands.testkit.RandomCommands;
import io.dotkv.commands.verbs.MemoryValue;
import io.dotkv.commands.verbs.Verbs;
import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.Key;
import io.dotkv.kernel.collections.Element;
import io.dotkv.kernel.collections.Kind;
import io.dotkv.kernel.testkit.Seeds;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Gatherers;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class StepsTest {

    private static final long NOW_MILLIS = 1_000_000;
    private static final Reply.Failed NO_ROOM = new Reply.Failed("ERR no room");

    private final MemoryValue value = new MemoryValue();
    private int commands;

    @Test
    void theStepsOfACommandHaveItsReplyAndItsEffect() {
        Set<String> stepped = new HashSet<>();
        Seeds.run(3, random -> {
            RandomCommands source = new RandomCommands(random, "k", CommandForms.ONE_KEY);
            Map<String, MemoryValue> keys = new HashMap<>();
            for (int done = 0; done < 3_000; done++) {
                List<String> words = source.next();
                Verb verb = Verbs.find(words.getFirst());
                if (verb != null && words.size() > 1) {
                    Command command = command(verb.name(), words.subList(2, words.size()));
                    MemoryValue key = keys.computeIfAbsent(words.get(1), _ -> new MemoryValue());
                    if (compare(command, key, 1 + random.nextInt(4))) {
                        stepped.add(verb.name());
                    }
                }
            }
        });
        assertThat(stepped)
                .contains(
                        "hset",
                        "lpop",
                        "ltrim",
                        "lrem",
                        "zrangebyscore",
                        "zremrangebyscore",
                        "hgetall",
                        "linsert",
                        "srandmember",
                        "hrandfield",
                        "zrandmember",
                        "geosearch",
                        "georadius_ro",
                        "georadiusbymember_ro",
                        "hsetex");
    }

    @Test
    void theStepsOverAStringHaveTheReplyOfTheWholeRange() {
        Seeds.run(20, random -> {
            byte[] bytes = new byte[1 + random.nextInt(5_000)];
            Arrays.fill(bytes, (byte) -random.nextInt(2));
            IntStream.range(0, random.nextInt(3))
                    .forEach(_ -> bytes[random.nextInt(bytes.length)] = (byte) random.nextInt(256));
            run(value, Command.of(Verbs.SET, Key.of("key"), Bytes.wrap(bytes)));
            for (String form : List.of(
                    "get",
                    "getrange # #",
                    "bitcount",
                    "bitcount #",
                    "bitcount # #",
                    "bitcount # # bit",
                    "bitpos 0",
                    "bitpos 1",
                    "bitpos 0 #",
                    "bitpos 0 # #",
                    "bitpos 0 # # bit",
                    "bitpos 1 # # bit")) {
                int reach = bytes.length * (form.endsWith("bit") ? 10 : 2);
                for (int round = 0; round < 10; round++) {
                    List<String> words = Stream.of(form.split(" "))
                            .map(word -> word.equals("#") ? String.valueOf(random.nextInt(2 * reach) - reach) : word)
                            .toList();
                    assertThat(compare(command(words.getFirst(), words.subList(1, words.size())), value, 1))
                            .isTrue();
                }
            }
        });
    }

    @Test
    void theStepsOverPendingEntriesHaveTheReplyAndTheEffectOfTheirCommand() {
        Seeds.run(20, random -> {
            MemoryValue key = new MemoryValue();
            IntStream.rangeClosed(1, 12).forEach(id -> run(key, commandOf("xadd " + id + " f v")));
            run(key, commandOf(".xgroup-create g 0"));
            for (int round = 0; round < 10; round++) {
                String ids = IntStream.rangeClosed(0, random.nextInt(8))
                        .mapToObj(_ -> String.valueOf(1 + random.nextInt(14)))
                        .collect(Collectors.joining(" "));
                String claim = ".xclaim g c%d %d %s force idle %d%s"
                        .formatted(
                                random.nextInt(3),
                                random.nextInt(9),
                                ids,
                                random.nextInt(9),
                                random.nextInt(2) == 0 ? " justid" : "");
                assertThat(compare(commandOf(claim), key, 1 + random.nextInt(3)))
                        .isTrue();
                for (String form : List.of("- + %d", "idle 4 - + %d", "idle 2 (3 9 %d c1")) {
                    compare(commandOf(".xpending g " + form.formatted(random.nextInt(12))), key, 1 + random.nextInt(3));
                }
            }
            assertThat(compare(commandOf(".xpending g - + 99"), key, 2)).isTrue();
        });
    }

    @Test
    void theStepsOfAGeoSearchHaveItsReply() {
        Seeds.run(10, random -> {
            MemoryValue key = new MemoryValue();
            for (int at = 0; at < 200; at++) {
                run(key, commandOf("geoadd " + (random.nextInt(41) - 20) + " " + random.nextInt(20) + " m" + at));
            }
            for (String area : List.of(
                    "geosearch frommember m7 byradius 900 km withdist withhash withcoord",
                    "geosearch bypolygon 3 -20 0 20 0 0 19",
                    ".geosearch fromlonlat 0 9 bybox 2000 900 km storedist",
                    ".georadius 0 9 1500 km",
                    ".georadiusbymember m7 1500 km")) {
                for (String choice : List.of("", " desc", " count 9", " count 9 desc", " count 9 any asc")) {
                    assertThat(compare(commandOf(area + choice), key, 1 + random.nextInt(9)))
                            .isTrue();
                }
            }
        });
    }

    @Test
    void aGeoSearchWhoseCenterHasGoneHasTheReplyOfThatMoment() {
        Command search = commandOf("geosearch frommember gone byradius 1 km");
        assertThat(finish(stepsOf(search), value)).isEqualTo(Reply.array(List.of()));

        run(value, commandOf("geoadd 1 1 other"));
        assertThat(finish(stepsOf(search), value)).isEqualTo(new Reply.Failed("ERR member gone does not exist"));
    }

    @Test
    void onlyASortedGeoSearchHoldsItsMatchesBack() {
        run(value, commandOf("geoadd 1 1 a 1 1 b 1 1 c"));
        Steps unsorted = stepsOf(commandOf("georadius_ro 1 1 1 km"));
        Steps sorted = stepsOf(commandOf("georadius_ro 1 1 1 km asc"));
        for (Steps steps : List.of(unsorted, sorted)) {
            steps.size = 2;
            steps.took(run(value, steps.next()));
        }

        assertThat(unsorted.items()).hasSize(2);
        assertThat(sorted.items()).isEmpty();
        assertThat(sorted.heldBytes()).isGreaterThan(unsorted.heldBytes());
    }

    @Test
    void aStringThatShrinksBetweenTwoStepsIsNotReturned() {
        run(value, command("set", List.of("x".repeat(3_000))));
        Steps steps = stepsOf(command("get", List.of()));
        steps.size = 1;
        steps.took(run(value, steps.next()));
        assertThat(steps.heldBytes()).isEqualTo(3_000);

        run(value, command("set", List.of("y".repeat(2_000))));

        assertThat(Reply.hasCause(finish(steps, value), Reply.Cause.NOT_APPLIED))
                .isTrue();
    }

    /** Runs a command on a key, and its steps on a copy. Returns whether it has steps. */
    private boolean compare(Command command, MemoryValue key, int size) {
        Bytes stored = key.encode();
        MemoryValue copy =
                stored == null ? new MemoryValue() : MemoryValue.decode(stored, key.endMillis(), Bytes.utf8("v"));
        Reply whole = run(key, command);
        Steps steps = whole instanceof Reply.Failed || stored == null ? null : Steps.of(command, commands);
        if (steps == null || whole.equals(Reply.NIL_ARRAY) || isEmptyRange(whole)) {
            return false;
        }
        steps.size = size;
        Reply reply = finish(steps, copy);
        String verb = command.verb().name();
        if (verb.equals("spop")) {
            assertThat(Steps.itemsOf(reply)).hasSameSizeAs(Steps.itemsOf(whole)).doesNotHaveDuplicates();
            assertThat(copy.size(Kind.SET)).isEqualTo(key.size(Kind.SET));
            return true;
        }
        if (verb.contains("rand")) {
            assertPicksAreAlike(command, (Reply.Items) reply, (Reply.Items) whole, key);
        } else if (List.of("smembers", "hgetall", "hkeys", "hvals").contains(verb)) {
            assertThat(((Reply.Items) reply).shape()).isEqualTo(((Reply.Items) whole).shape());
            assertThat(Steps.itemsOf(reply)).containsExactlyInAnyOrderElementsOf(Steps.itemsOf(whole));
        } else {
            assertThat(reply).as("%s", command).isEqualTo(whole);
        }
        assertThat(contentOf(copy)).as("%s", command).isEqualTo(contentOf(key));
        return true;
    }

    private void assertPicksAreAlike(Command command, Reply.Items stepped, Reply.Items whole, MemoryValue key) {
        List<Bytes> forAll = new ArrayList<>(command.arguments());
        forAll.set(0, Argument.of(1_000));
        int width = forAll.size();
        List<List<Reply>> all =
                windowsOf(Steps.itemsOf(run(key, new Command(command.verb(), command.key(), forAll))), width);
        List<List<Reply>> picks = windowsOf(stepped.items(), width);
        assertThat(stepped.shape()).isEqualTo(whole.shape());
        assertThat(stepped.items()).hasSameSizeAs(whole.items());
        assertThat(all).containsAll(picks);
        if (Argument.integer(command.arguments().getFirst()) > 0) {
            assertThat(picks).doesNotHaveDuplicates();
        }
    }

    private static List<List<Reply>> windowsOf(List<Reply> items, int width) {
        return items.stream().gather(Gatherers.windowFixed(width)).toList();
    }

    /** No replica refuses an empty reply as too long, and no step would tell its shape. */
    private static boolean isEmptyRange(Reply whole) {
        return whole instanceof Reply.Items items && items.items().isEmpty();
    }

    /** The names and ranks of a list's elements follow from the ids of the commands, and no client sees them. */
    private static Object contentOf(MemoryValue key) {
        List<Element> elements = new ArrayList<>();
        key.elements().forEach(elements::add);
        return key.kind() == Kind.LIST ? elements.stream().map(Element::value).toList() : Set.copyOf(elements);
    }

    @Test
    void aStepWithLargeElementsIsTriedAgainWithFewer() {
        String large = "x".repeat(1 << 20);
        IntStream.range(0, 40).forEach(_ -> run(value, command("rpush", List.of(large))));
        Command trim = command("ltrim", List.of("-2", "-1"));

        assertThat(Reply.hasCause(run(value, trim), Reply.Cause.TOO_LONG)).isTrue();
        assertThat(finish(stepsOf(trim), value)).isEqualTo(Reply.OK);
        assertThat(value.size(Kind.LIST)).isEqualTo(2);
    }

    @Test
    void aTrimThatAnotherOneHasOvertakenRemovesNothingMore() {
        run(value, command("rpush", List.of("a", "b", "c", "d", "e", "f")));
        Command trim = command("ltrim", List.of("-2", "-1"));
        Steps steps = stepsOf(trim);
        steps.size = 1;
        steps.took(run(value, steps.next()));
        steps.took(run(value, steps.next()));
        run(value, trim);

        assertThat(((Reply.Failed) finish(steps, value)).text()).startsWith("UNKNOWN The command was applied in part");
        assertThat(value.size(Kind.LIST)).isEqualTo(2);
    }

    @Test
    void aPopEndsBeforeItsReplyOutgrowsThatOfATransaction() {
        IntStream.range(0, 50).forEach(_ -> run(value, command("rpush", List.of("x".repeat(1 << 20)))));

        Reply popped = finish(stepsOf(command("lpop", List.of("50"))), value);

        assertThat(Reply.weightBytes(popped)).isLessThan(32 << 20);
        assertThat(Steps.itemsOf(popped)).hasSize(50 - (int) value.size(Kind.LIST));
    }

    @Test
    void aPopWithoutRoomRepliesWhatItHasTakenAndAReadFails() {
        run(value, command("rpush", List.of("a", "b", "c")));
        Steps read = stepsOf(command("lrange", List.of("0", "-1")));
        Steps pop = stepsOf(command("lpop", List.of("3")));
        pop.size = 2;
        for (Steps steps : List.of(read, pop)) {
            steps.took(run(value, steps.next()));
            steps.fail(NO_ROOM);
        }

        assertThat(read.reply()).isEqualTo(NO_ROOM);
        assertThat(pop.reply()).isEqualTo(Reply.array(List.of(Reply.text("a"), Reply.text("b"))));
    }

    @Test
    void onlyAWriteThatNoReplicaTakesAtOnceIsKnownToNeedSteps() {
        List<String> most = Collections.nCopies(2 * Allowance.MAX_WRITTEN, "1");
        List<String> more = Collections.nCopies(2 * Allowance.MAX_WRITTEN + 2, "1");

        assertThat(Stream.of(command("hset", more), command("zadd", more), command("srem", most)))
                .allMatch(Steps::areNeededFor);
        assertThat(Stream.of(
                        command("hset", most), command("hmget", more), command("hset", more.subList(1, more.size()))))
                .noneMatch(Steps::areNeededFor);
    }

    private static Steps stepsOf(Command command) {
        return Objects.requireNonNull(Steps.of(command, 0));
    }

    private Reply finish(Steps steps, MemoryValue key) {
        while (steps.reply() == null) {
            steps.took(run(key, steps.next()));
        }
        return Objects.requireNonNull(steps.reply());
    }

    private Reply run(MemoryValue key, Command command) {
        return key.run(command, NOW_MILLIS, new CommandId(7, commands++), 1 << 20)
                .reply();
    }

    private static Command commandOf(String line) {
        List<String> words = List.of(line.split(" ", -1));
        return command(words.getFirst(), words.subList(1, words.size()));
    }

    private static Command command(String verb, List<String> words) {
        return new Command(
                Verbs.named(verb),
                Key.of("key"),
                words.stream().map(Bytes::utf8).toList());
    }
}
