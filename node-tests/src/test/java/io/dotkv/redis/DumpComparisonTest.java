package io.dotkv.redis;

import static org.assertj.core.api.Assertions.assertThat;

import io.dotkv.commands.Reply;
import io.dotkv.kernel.Bytes;
import io.dotkv.launcher.RespClient;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Each encoding of Valkey is restored by DotKV, dumped again, and restored by Valkey, and all three keys read alike.
 */
@Tag("integration")
class DumpComparisonTest {

    private static final String NUMBERS = "0 127 128 -1 -4096 4096 -40000 9000000 -3000000000 007";
    private static final String LONG_WORDS = IntStream.of(63, 64, 126, 4_095, 4_096, 16_377, 16_378, 16_379)
            .mapToObj("x"::repeat)
            .collect(Collectors.joining(" "));

    /** On each line the commands that fill a key, and last the one that reads it. The key itself is {@code $}. */
    private static final String CASES = """
            set $ -70000; get $
            pfadd $ MANY; pfcount $
            setrange $ 5000 compressed; get $
            rpush $ NUMBERS LONG MANY; lrange $ 0 -1
            sadd $ 1 -2; sort $
            sadd $ 1 -3000000000; sort $
            sadd $ NUMBERS; smismember $ NUMBERS
            sadd $ MANY; sort $
            zadd $ 1.5 a -inf b 7 8; zrange $ 0 -1 withscores
            zadd $ inf a MANY; zrange $ 0 -1 withscores
            hset $ NUMBERS; hmget $ NUMBERS
            hset $ LONG; hmget $ LONG
            hset $ a 1 b 2; hpexpireat $ 4102444800123 fields 1 b; hpexpiretime $ fields 2 a b
            xadd $ 5-9 a 1; xadd $ 6-0 LONG; xadd $ 7-0 a -2; xadd $ 999-0 a 3; xdel $ 7-0; xrange $ - +
            xadd $ 5-9 a 1; xadd $ 6-0 a 2; xgroup create $ g 0; xreadgroup group g c count 1 streams $ >; xinfo groups $
            xadd $ 5-9 a 1; xgroup create $ g 0; xreadgroup group g c streams $ >; xdel $ 5-9; xpending $ g
            """.replace("NUMBERS", NUMBERS)
            .replace("LONG", LONG_WORDS)
            .replace("MANY", IntStream.range(0, 1_100).mapToObj(String::valueOf).collect(Collectors.joining(" ")));

    @ParameterizedTest
    @ValueSource(ints = {0, 1})
    void payloadsMoveInBothDirections(int database, @TempDir Path directory) throws IOException {
        try (ValkeyServer server = ValkeyServer.start(directory);
                RespClient valkey = server.client();
                RespClient dotkv = RedisNodes.shared().client(0)) {
            dotkv.call("select", database);
            CASES.lines().map(line -> List.of(line.split("; ", -1))).forEach(commands -> {
                commands.forEach(command -> assertThat(ask(valkey, command)).isNotInstanceOf(Reply.Failed.class));
                Reply original = ask(valkey, commands.getLast());
                move(valkey, dotkv);
                assertThat(ask(dotkv, commands.getLast())).isEqualTo(original);
                assertThat(ask(dotkv, "persist $")).isEqualTo(Reply.of(1));
                move(dotkv, valkey);
                assertThat(ask(valkey, commands.getLast())).isEqualTo(original);
                ask(valkey, "del $");
            });
            ask(dotkv, "del $");
        }
    }

    private static Reply ask(RespClient client, String command) {
        return ReplyComparison.ask(
                client, List.of(command.replace("$", "dumped").split(" ", -1)));
    }

    private static void move(RespClient from, RespClient to) {
        Bytes payload = ((Reply.Bulk) ask(from, "dump $")).bytes();
        assertThat(to.text("restore", "dumped", 1_000_000, payload, "replace")).isEqualTo("OK");
    }
}
