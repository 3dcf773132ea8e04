package io.dotkv.storage;

import static io.dotkv.storage.StorageRig.keyIn;
import static org.assertj.core.api.Assertions.assertThat;

import io.dotkv.kernel.PartitionId;
import io.dotkv.storage.api.Refusal;
import io.dotkv.storage.api.Requests;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A storage heals damaged event files by a restart. */
@Tag("integration")
class StorageEventDamageTest {
    private static final String CART = keyIn(2);
    private static final byte LOG = 2;
    private static final byte NAMES = 10;

    private final Path folder;

    @AutoClose
    private final StorageRig ann;

    @AutoClose
    private final StorageRig ben;

    @AutoClose
    private final StorageRig cyd;

    StorageEventDamageTest(@TempDir Path folder) {
        this.folder = folder;
        ann = new StorageRig(folder.resolve("ann"), 1);
        ben = new StorageRig(folder.resolve("ben"), 2);
        cyd = new StorageRig(folder.resolve("cyd"), 3);
    }

    private static Requests.Mutate put() {
        return StorageRig.putting(CART, "apples", Optional.empty(), "request 1");
    }

    @BeforeEach
    void putEverywhere() {
        List.of(ann, ben, cyd).forEach(StorageRig::start);
        ann.done(put());
        ben.pull(ann);
        cyd.pull(ann);
        ann.close();
    }

    /** The file whose first key is of this kind, which follows two lengths and the partition. */
    private Path fileOf(byte kind) throws IOException {
        try (Stream<Path> paths = Files.walk(folder.resolve("ann"))) {
            for (Path path :
                    paths.filter(each -> each.toString().endsWith(".events")).toList()) {
                if (Files.readAllBytes(path)[4] == kind) {
                    return path;
                }
            }
        }
        throw new AssertionError("no event file of kind " + kind);
    }

    @Test
    void aPartitionWhoseLogIsMissingIsFetchedAgainWithItsRequestIds() throws IOException {
        Files.delete(fileOf(LOG));

        assertThat(ann.start().notVoting()).containsExactly(new PartitionId(2));
        ann.pull(ben);
        ann.pull(cyd);

        assertThat(ann.restart().notVoting()).isEmpty();
        assertThat(ann.values(CART)).containsExactly("apples");
        assertThat(ann.done(put()).repeated()).isTrue();
    }

    @Test
    void aRetryWhoseRecordIsDamagedIsRefusedAndTheNextStartKeepsTheRows() throws IOException {
        Path names = fileOf(NAMES);
        byte[] content = Files.readAllBytes(names);
        content[10] ^= 1;
        Files.write(names, content);
        ann.start();

        ann.assertRefuses(put(), Refusal.Reason.DAMAGED);

        assertThat(ann.restart().notVoting()).isEmpty();
        assertThat(ann.values(CART)).containsExactly("apples");
        assertThat(ann.engine().isDamaged()).isFalse();
        assertThat(ann.fatal).isEmpty();
    }
}
