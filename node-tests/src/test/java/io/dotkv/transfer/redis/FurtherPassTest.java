package io.dotkv.transfer.redis;

import static org.assertj.core.api.Assertions.assertThat;

import io.dotkv.cli.api.CheckedOutput;
import io.dotkv.cli.api.Console;
import io.dotkv.cli.api.Screen;
import io.dotkv.cli.format.Output;
import io.dotkv.client.DotKv;
import io.dotkv.client.call.Consistency;
import io.dotkv.client.call.ErrorCode;
import io.dotkv.client.call.UnknownOutcomeException;
import io.dotkv.client.data.Bytes;
import io.dotkv.launcher.RespClient;
import io.dotkv.launcher.node.SharedNode;
import io.dotkv.redis.ValkeyServer;
import io.dotkv.transfer.redis.SourceKey.SourceItem;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.IntConsumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/** Imports in which the first write of each key is applied, and is not confirmed. */
@Tag("integration")
@ExtendWith(SharedNode.class)
final class FurtherPassTest {

    private static final Duration PATIENCE = Duration.ofMinutes(2);

    private final ByteArrayOutputStream out = new ByteArrayOutputStream();
    private final Console console = new Console(
            InputStream.nullInputStream(),
            new CheckedOutput(out),
            new PrintStream(OutputStream.nullOutputStream()),
            Screen.NONE);
    private final ImportScope scope = new ImportScope("*", true, true, 4, _ -> {});
    private final Set<Bytes> failed = ConcurrentHashMap.newKeySet();
    private Runnable atFailure = () -> {};

    @TempDir
    private Path folder;

    @AutoClose
    private ValkeyServer server;

    @AutoClose
    private RespClient valkey;

    @AutoClose
    private RespClient node;

    @AutoClose
    private DotKv db;

    @BeforeEach
    void fill() throws IOException {
        server = ValkeyServer.start(folder);
        valkey = server.client();
        node = SharedNode.redis();
        db = DotKv.connect(SharedNode.endpoint().toString());
        valkey.call("MSET", "a", 1, "b", 2);
        valkey.call("RPUSH", "short", 1, 2);
        valkey.call("SELECT", 3);
        valkey.call(Stream.concat(
                        Stream.of("RPUSH", "long"), IntStream.range(0, 2_100).boxed())
                .toArray());
        valkey.call("SAVE");
    }

    private String importFrom(ImportSource source) throws InterruptedException {
        ImportTally tally = new ImportTally(console, source.survey());
        Importer.Destination destination = new Importer.Destination(
                number -> number, into -> new Unconfirmed(new OrdinaryTarget(db, Consistency.QUORUM, into)), _ -> {});
        try (source;
                Importer importer =
                        new Importer(destination, new UnfinishedKeys(PATIENCE, System::nanoTime), 4, tally)) {
            importer.copyAll(source);
        }
        assertThat(tally.finish(Output.JSON)).isZero();
        console.out().flush();
        assertThat(node.call("MGET", "a", "b")).isEqualTo(List.of("1", "2"));
        assertThat(node.call("LRANGE", "short", 0, -1)).isEqualTo(List.of("1", "2"));
        node.call("SELECT", 3);
        return out.toString(StandardCharsets.UTF_8);
    }

    private LiveSource live() {
        String url = "redis://127.0.0.1:" + server.port();
        return new LiveSource(RedisAddress.of(url, new SourceTls().files(), console, PATIENCE), scope);
    }

    @Test
    void theKeysOfAFileAreCopiedAgainAndCountedOnce() throws InterruptedException {
        assertThat(importFrom(new FileSource(folder.resolve("dump.rdb"), new FileOptions(), scope, console)))
                .contains("\"imported\":4,", "\"elements\":2102,");
        assertThat(node.call("LLEN", "long")).isEqualTo(2_100L);
    }

    @Test
    void theKeysOfAServerAreCopiedAgainAndCountedOnce() throws InterruptedException {
        assertThat(importFrom(live())).contains("\"imported\":4,", "\"elements\":2102,");
        assertThat(node.call("LLEN", "long")).isEqualTo(2_100L);
    }

    @Test
    void thePartOfAKeyThatHasSinceLeftTheSourceIsDeleted() throws InterruptedException {
        atFailure = () -> {
            if (failed.contains(Bytes.of("long"))) {
                valkey.call("DEL", "long");
            }
        };
        assertThat(importFrom(live())).contains("\"imported\":3,", "\"vanished\":1,");
        assertThat(node.call("EXISTS", "long")).isEqualTo(0L);
    }

    private void failOnce(List<Bytes> names) {
        if (failed.addAll(names)) {
            atFailure.run();
            throw new UnknownOutcomeException("no answer", ErrorCode.ABORTED, "LEVEL_LOST", null, "");
        }
    }

    private final class Unconfirmed implements ImportTarget {
        private final ImportTarget real;

        Unconfirmed(ImportTarget real) {
            this.real = real;
        }

        @Override
        public void replace(SourceKey key, List<SourceItem> first, IntConsumer counted) {
            real.replace(key, first, counted.andThen(_ -> failOnce(List.of(key.name()))));
            failOnce(List.of(key.name()));
        }

        @Override
        public void discard(Bytes name) {
            real.discard(name);
        }

        @Override
        public boolean takesBatches() {
            return true;
        }

        @Override
        public List<Boolean> replaceAll(List<WholeKey> keys) {
            List<Boolean> replaced = real.replaceAll(keys);
            failOnce(keys.stream().map(whole -> whole.key().name()).toList());
            return replaced;
        }
    }
}
