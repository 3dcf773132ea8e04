package io.dotkv.engine.log;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.io.MoreFiles;
import io.dotkv.kernel.PartitionId;
import io.dotkv.storage.api.engine.Engine;
import io.dotkv.storage.api.engine.RebuildKeys;
import io.dotkv.storage.api.provider.EngineSettings;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("integration")
class LogProviderTest {
    private static final RebuildKeys KEYS = new RebuildKeys(new PartitionId(0));

    @TempDir
    private Path folder;

    private Engine open() {
        return new LogProvider()
                .open(new EngineSettings(folder.resolve("log"), 4 << 20, 4 << 20, EngineSettings.Compression.NONE));
    }

    @Test
    void aStartRepairsTheDamageThatItFindsInTheRecordsOfTheJournal() throws IOException {
        try (Engine engine = open()) {
            Engine.Batch batch = new Engine.Batch();
            batch.put(KEYS.replica(), new byte[] {1});
            engine.write(batch, true);
        }
        for (Path file : MoreFiles.listFiles(folder.resolve("log"))) {
            if (file.toString().endsWith(Segment.SUFFIX)) {
                byte[] bytes = Files.readAllBytes(file);
                Arrays.fill(bytes, FileHeader.BYTES, bytes.length, (byte) 0x55);
                Files.write(file, bytes);
            }
        }

        try (Engine engine = open()) {
            assertThat(engine.isDamaged()).isFalse();
            assertThat(engine.get(KEYS.replica())).isNull();
            assertThat(engine.get(KEYS.catchingUp())).isEqualTo(RebuildKeys.leftOut());
        }
    }
}
