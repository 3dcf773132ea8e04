package io.dotkv.transfer.redis;

import static org.assertj.core.api.Assertions.assertThat;

import io.dotkv.cli.api.CheckedOutput;
import io.dotkv.cli.api.Console;
import io.dotkv.cli.api.Screen;
import io.dotkv.client.data.Bytes;
import io.dotkv.kernel.collections.Kind;
import io.dotkv.transfer.redis.SourceKey.SourceItem;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.PrintStream;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.IntConsumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Which keys share a call. */
final class ImporterTest implements ImportTarget {

    private final Queue<String> calls = new ConcurrentLinkedQueue<>();

    @Override
    public void replace(SourceKey key, List<SourceItem> first, IntConsumer counted) {
        calls.add("one " + key.kind());
    }

    @Override
    public boolean takesBatches() {
        return true;
    }

    @Override
    public List<Boolean> replaceAll(List<WholeKey> keys) {
        calls.add("batch of " + keys.size());
        return Collections.nCopies(keys.size(), true);
    }

    private void importKeys(List<Kind> kinds, int valueBytes) throws InterruptedException {
        Console silent = new Console(
                InputStream.nullInputStream(),
                new CheckedOutput(OutputStream.nullOutputStream()),
                new PrintStream(OutputStream.nullOutputStream()),
                Screen.NONE);
        try (Importer importer = new Importer(
                new Importer.Destination(number -> number, _ -> this, _ -> {}),
                new UnfinishedKeys(Duration.ofSeconds(30), () -> 0),
                8,
                new ImportTally(silent, 0))) {
            for (Kind kind : kinds) {
                importer.addWhole(
                        new FileKey(importer, Bytes.of("k"), kind, 0),
                        List.of(new SourceItem(Bytes.copyOf(new byte[valueBytes]), Bytes.EMPTY)));
            }
            importer.select(0);
        }
    }

    @Test
    void aListHasABatchOfItsOwn() throws InterruptedException {
        importKeys(List.of(Kind.STRING, Kind.LIST, Kind.SET), 1);
        assertThat(calls).containsExactlyInAnyOrder("batch of 1", "batch of 2");
    }

    @Test
    void aBatchIsBoundedInKeys() throws InterruptedException {
        importKeys(IntStream.range(0, 300).mapToObj(_ -> Kind.STRING).toList(), 1);
        assertThat(calls).containsExactlyInAnyOrder("batch of 256", "batch of 44");
    }

    @Test
    void aBatchIsBoundedInBytes() throws InterruptedException {
        importKeys(Collections.nCopies(5, Kind.STRING), 200_000);
        assertThat(calls).containsExactlyInAnyOrder("batch of 3", "batch of 2");
    }
}
