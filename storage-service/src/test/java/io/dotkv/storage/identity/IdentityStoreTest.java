package io.dotkv.storage.identity;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dotkv.kernel.system.DurableFile;
import io.dotkv.storage.api.engine.EngineException;
import io.dotkv.storage.simulated.HeapEngine;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

@Tag("integration")
class IdentityStoreTest {
    private static final Identity IDENTITY = new Identity(
            new Owner("c".repeat(32), "n1", 1), 7, List.of(3L, -9L), "5eed", "boot of the machine", true, true, 300);

    @TempDir
    private static Path folder;

    static Stream<IdentityStore> stores() {
        return Stream.of(
                new MemoryIdentityStore(),
                new EngineIdentityStore(new HeapEngine()),
                new FileIdentityStore(folder.resolve("fresh").resolve("identity"), false));
    }

    @ParameterizedTest
    @MethodSource("stores")
    void aStoreGivesBackWhatWasSavedLast(IdentityStore store) {
        assertThat(store.load()).isEmpty();
        store.save(IDENTITY);
        assertThat(store.load()).contains(IDENTITY);
        store.save(IDENTITY.withBehind(false));
        assertThat(store.load()).contains(IDENTITY.withBehind(false));
    }

    @Test
    void eachStepChangesOneThing() {
        assertThat(IDENTITY.withBehind(false).behind()).isFalse();
        assertThat(IDENTITY.withBehind(false).mayLoseTail()).isTrue();
        assertThat(IDENTITY.cleanlyStopped().mayLoseTail()).isFalse();
        assertThat(IDENTITY.cleanlyStopped().behind()).isTrue();
        assertThat(IDENTITY.withStorageId("other").storageId()).isEqualTo("other");
        assertThat(IDENTITY.withStorageId("5eed")).isEqualTo(IDENTITY);
    }

    /** The releases without a journal read format 3 and nothing else. */
    @Test
    void aRaisedFormatKeepsEarlierReleasesOutAndChangesNothingElse() throws IOException {
        new DurableFile(folder.resolve("own"), 3).write(IDENTITY.encode());
        Files.copy(folder.resolve("own"), folder.resolve("copied"));
        for (String name : List.of("own", "copied", "missing")) {
            FileIdentityStore store = new FileIdentityStore(folder.resolve(name), false);
            store.raiseFormat();

            assertThat(store.load().orElse(null)).isEqualTo(name.equals("missing") ? null : IDENTITY);
            assertThat(store.isCopy()).isEqualTo(name.equals("copied"));
            assertThatThrownBy(new DurableFile(folder.resolve(name), 3)::read).hasMessageContaining("format 4");
        }
    }

    @Test
    void aFileThatIsDamagedAnywhereIsRefused() throws IOException {
        Path file = folder.resolve("damaged");
        new FileIdentityStore(file, false).save(IDENTITY);
        byte[] bytes = Files.readAllBytes(file);
        for (int at = 0; at < bytes.length; at++) {
            byte[] damaged = bytes.clone();
            damaged[at] ^= 4;
            Files.write(file, damaged);
            assertThatThrownBy(() -> new FileIdentityStore(file, false).load())
                    .isInstanceOf(EngineException.class)
                    .hasMessageContaining("cannot read the identity of the data");
        }
    }
}
