package io.dotkv.kernel.testkit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("integration")
class PlantedSeedsTest {
    private static final String RECORDED = "7 a fault\n9 another fault\n";

    private final List<Long> tried = new ArrayList<>();
    private final Path file;

    PlantedSeedsTest(@TempDir Path folder) throws IOException {
        file = Files.writeString(folder.resolve("seeds.txt"), RECORDED);
    }

    @Test
    void aRecordedSeedThatShowsTheFaultIsTheOnlyRun() {
        new PlantedSeeds(file, false).assertFound("a fault", 10, tried::add);

        assertThat(tried).containsExactly(7L);
    }

    @Test
    void otherwiseTheSearchBeginsAtOneAndIsRecordedOnlyOnRequest() {
        new PlantedSeeds(file, false).assertFound("a fault", 10, seed -> tried.add(seed) && seed == 3);

        assertThat(tried).containsExactly(7L, 1L, 2L, 3L);
        assertThat(file).hasContent(RECORDED);

        new PlantedSeeds(file, true).assertFound("a fault", 10, seed -> seed == 3);

        assertThat(file).hasContent("3 a fault\n9 another fault\n");
    }

    @Test
    void aFaultThatShowsOnlyBeyondTheLimitFails() {
        assertThatThrownBy(() -> new PlantedSeeds(file, true).assertFound("a fault", 10, seed -> seed == 11))
                .hasMessage("\"a fault\" does not show within 10 seeds");
    }
}
