package io.dotkv.engine.journal;

import static org.assertj.core.api.Assertions.assertThat;

import io.dotkv.storage.api.provider.EngineSettings;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class VolumeTest {
    @Test
    void onlyASmallVolumeShrinksTheMemtables() {
        EngineSettings settings = EngineSettings.in(Path.of("engine"));

        assertThat(new Volume(8L << 30).fit(settings)).isEqualTo(settings);
        assertThat(new Volume(960 << 20).fit(settings).memtableBytes()).isEqualTo(10 << 20);
        assertThat(new Volume(0).fit(settings).memtableBytes()).isEqualTo(2 << 20);
    }

    @Test
    void aFolderThatIsNotMadeYetHasTheSpaceOfItsParent(@TempDir Path folder) {
        assertThat(Volume.of(folder.resolve("storage/engine")).bytes()).isPositive();
    }
}
