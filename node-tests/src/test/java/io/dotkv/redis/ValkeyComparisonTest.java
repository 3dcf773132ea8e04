package io.dotkv.redis;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.Lists;
import io.dotkv.commands.Command;
import io.dotkv.commands.CommandException;
import io.dotkv.commands.CommandId;
import io.dotkv.commands.Reply;
import io.dotkv.commands.testkit.CommandForms;
import io.dotkv.commands.testkit.RandomCommands;
import io.dotkv.commands.testkit.StreamForms;
import io.dotkv.commands.testkit.ValueForms;
import io.dotkv.commands.verbs.MemoryValue;
import io.dotkv.commands.verbs.Verbs;
import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.Key;
import io.dotkv.kernel.ports.RandomSource;
import io.dotkv.kernel.ports.SeededRandom;
import io.dotkv.kernel.testkit.Seeds;
import io.dotkv.kernel.testkit.Soak;
import io.dotkv.launcher.RespClient;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Seeded random commands get the same replies from DotKV as from a real Valkey. */
@Tag("integration")
class ValkeyComparisonTest {

    @Test
    void theVerbsOnKeysInMemoryReplyAsValkeyDoes(@TempDir Path directory) throws IOException {
        try (ValkeyServer server = ValkeyServer.start(directory);
                RespClient valkey = server.client()) {
            valkey.call("HELLO", 3);
            Seeds.run(1, random -> {
                Map<String, MemoryValue> keys = new HashMap<>();
                RandomCommands commands = new RandomCommands(random.fork(), "k:", CommandForms.ONE_KEY);
                assertThat(new ReplyComparison(valkey, true, words -> inMemory(keys, words, random))
                                .differences(commands, Soak.size(1_500, 60_000)))
                        .isEmpty();
            });
        }
    }

    @ParameterizedTest
    @CsvSource({"0, 2", "0, 3", "1, 2", "1, 3", "9, 3"})
    void threeNodesInTurnReplyAsValkeyDoes(int database, int protocol, @TempDir Path directory) throws IOException {
        List<String> forms = Stream.concat(CommandForms.ONE_KEY.stream(), CommandForms.SEVERAL_KEYS.stream())
                // The expiry of a strict key moves by the time that its write takes, so equal times do not stay equal.
                .map(form -> database == 1 && form.contains("expireat") ? form.replace("|gt|lt", "") : form)
                .toList();
        try (ValkeyServer server = ValkeyServer.start(directory);
                RespClient valkey = server.client();
                RespClient first = RedisNodes.shared().client(0);
                RespClient second = RedisNodes.shared().client(1);
                RespClient third = RedisNodes.shared().client(2)) {
            for (RespClient client : List.of(valkey, first, second, third)) {
                client.call("HELLO", protocol);
                assertThat(client.text("SELECT", database)).isEqualTo("OK");
            }
            List<RespClient> nodes = List.of(first, second, third);
            Seeds.run(1, random -> {
                RandomSource own = new SeededRandom(random.nextLong() + 10L * database + protocol);
                for (List<String> family : List.of(forms, StreamForms.ALL, ValueForms.LONG_STRINGS)) {
                    RandomCommands commands = new RandomCommands(own, "{compared" + database + protocol + "}", family);
                    assertThat(new ReplyComparison(
                                            valkey,
                                            database != 1,
                                            words -> ReplyComparison.ask(nodes.get(random.nextInt(3)), words))
                                    .differences(commands, Soak.size(200, 5_000)))
                            .isEmpty();
                }
            });
        }
    }

    @ParameterizedTest
    @CsvSource({"0, 0", "1, 0", "9, 4097"})
    void aNameThatNoKeyCanHaveIsAbsentAsInValkey(int database, int length, @TempDir Path directory) throws IOException {
        List<String> forms = Stream.of(CommandForms.ONE_KEY, CommandForms.SEVERAL_KEYS, StreamForms.ALL)
                .flatMap(List::stream)
                .toList();
        String prefix = "{impossible" + database + "}";
        String name = "n".repeat(length);
        try (ValkeyServer server = ValkeyServer.start(directory);
                RespClient valkey = server.client();
                RespClient dotkv = RedisNodes.shared().client(0)) {
            dotkv.call("SELECT", database);
            Seeds.run(1, random -> {
                RandomCommands commands = new RandomCommands(random, prefix, forms);
                for (int left = Soak.size(600, 20_000); left > 0; left--) {
                    List<String> words =
                            Lists.transform(commands.next(), word -> word.startsWith(prefix) ? name : word);
                    String actual = dotkv.text(words.toArray());
                    String expected = valkey.text(words.toArray());
                    boolean hasCreated = valkey.text("DEL", name).equals("1");
                    if (hasCreated || words.getFirst().equals("msetnx")) {
                        assertThat(actual).as("%s", words).startsWith("-ERR");
                    } else if (words.contains(name)) {
                        // An error shows only the beginning of a long name.
                        assertThat(actual.replaceAll("n{9,}", "n"))
                                .as("%s", words)
                                .isEqualTo(expected.replaceAll("n{9,}", "n"));
                    }
                }
            });
        }
    }

    private static Reply inMemory(Map<String, MemoryValue> keys, List<String> words, RandomSource random) {
        if (words.size() < 2) {
            return CommandException.arity(words.getFirst()).reply();
        }
        Command command = new Command(
                Verbs.named(words.getFirst()),
                new Key(Bytes.utf8(words.get(1))),
                words.stream().skip(2).map(Bytes::utf8).toList());
        return inResp3(keys.computeIfAbsent(words.get(1), _ -> new MemoryValue())
                .run(command, System.currentTimeMillis(), new CommandId(random.nextLong(), random.nextLong()), 1 << 20)
                .reply());
    }

    private static Reply inResp3(Reply reply) {
        if (reply instanceof Reply.Items(Reply.Shape shape, List<Reply> items) && shape == Reply.Shape.PAIRS) {
            return Reply.array(
                    Lists.partition(items, 2).stream().map(Reply::array).toList());
        }
        if (reply instanceof Reply.Items(Reply.Shape shape, List<Reply> items)) {
            return new Reply.Items(
                    shape, items.stream().map(ValkeyComparisonTest::inResp3).toList());
        }
        return reply instanceof Reply.Nil ? Reply.NIL : reply;
    }
}
