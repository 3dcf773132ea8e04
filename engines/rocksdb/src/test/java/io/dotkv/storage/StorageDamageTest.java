package io.dotkv.storage;

import static io.dotkv.storage.StorageRig.assertRefused;
import static io.dotkv.storage.StorageRig.done;
import static io.dotkv.storage.StorageRig.keyIn;
import static io.dotkv.storage.StorageRig.reading;
import static io.dotkv.storage.StorageRig.soon;
import static org.assertj.core.api.Assertions.assertThat;

import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.Delta;
import io.dotkv.kernel.DotSet;
import io.dotkv.kernel.Key;
import io.dotkv.kernel.PartitionId;
import io.dotkv.kernel.Row;
import io.dotkv.kernel.ports.SeededRandom;
import io.dotkv.kernel.testkit.Samples;
import io.dotkv.storage.api.AssignmentAck;
import io.dotkv.storage.api.PartitionClock;
import io.dotkv.storage.api.Partitioning;
import io.dotkv.storage.api.Refusal;
import io.dotkv.storage.api.Requests;
import io.dotkv.storage.api.RowRepair;
import io.dotkv.storage.api.StorageDescription;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;

/** Files of a stopped storage of which a bit is flipped, and what becomes of them. */
@Tag("integration")
class StorageDamageTest {
    private static final StorageDescription.Health GOOD = new StorageDescription.Health(0, 0, 0, false, "");

    private final Path folder;
    private final SeededRandom random = new SeededRandom(1);

    @AutoClose
    private final StorageRig ann;

    @AutoClose
    private final StorageRig ben;

    @AutoClose
    private final StorageRig cyd;

    StorageDamageTest(@TempDir Path folder) {
        this.folder = folder;
        ann = new StorageRig(folder.resolve("ann"), 1);
        ben = new StorageRig(folder.resolve("ben"), 2);
        cyd = new StorageRig(folder.resolve("cyd"), 3);
        List.of(ann, ben, cyd).forEach(StorageRig::start);
    }

    private void putEverywhere(String key, byte[] value) {
        Delta delta = ann.put(key, value);
        ben.apply(delta);
        cyd.apply(delta);
    }

    /** A value for some keys of each partition, large enough for blocks of their own; the one to be damaged. */
    private byte[] fill(String damaged) {
        byte[] value = Samples.array(random, 50_000);
        for (int partition = 0; partition < StorageRig.PARTITIONS; partition++) {
            for (int key = 0; key < 20; key++) {
                putEverywhere(keyIn(partition) + " " + key, Samples.array(random, 5_000));
            }
        }
        putEverywhere(damaged, value);
        // A start writes what it finds in the log to a file.
        ann.restart();
        ann.close();
        return value;
    }

    private static StorageDescription.Health health(StorageRig rig) {
        return done(rig.storage().call(new Requests.Describe())).health();
    }

    @Test
    void aRowInADamagedBlockIsNamedAndMendedOnTopOfItAndTheNextStartIsToldOfTheBlock() throws IOException {
        String cart = keyIn(2);
        byte[] value = fill(cart);
        ann.flipBitIn(Arrays.copyOfRange(value, 25_000, 25_100));
        ann.start();
        assertThat(health(ann)).isEqualTo(GOOD);
        assertRefused(ann.storage().call(reading(cart)), Refusal.Reason.DAMAGED);
        assertThat(done(ann.storage().call(new Requests.Damaged()))).containsExactly(Key.of(cart));
        assertThat(health(ann)).isEqualTo(new StorageDescription.Health(1, 1, 0, true, ""));
        Row others = ben.row(cart).join(cyd.row(cart));
        Requests.Mend mend = new Requests.Mend(1, Key.of(cart), others, false, soon());
        assertThat(done(ann.storage().call(mend))).isEqualTo(RowRepair.REPLACED);
        assertThat(ann.row(cart).leaves()).isEqualTo(others.leaves());
        assertThat(done(ann.storage().call(new Requests.Damaged()))).isEmpty();
        assertThat(health(ann)).isEqualTo(new StorageDescription.Health(0, 1, 1, true, ""));
        assertThat(done(ann.storage().call(mend))).isEqualTo(RowRepair.READABLE);
    }

    @Test
    void aPartitionWithADamagedBlockIsLeftOutOfTheRebuiltFilesAndTheOthersGoOnAsTheyWere() throws IOException {
        String cart = keyIn(2);
        byte[] value = fill(cart);
        List<PartitionClock> before = done(ben.storage().call(new Requests.Clocks(Set.of())));
        ann.flipBitIn(Arrays.copyOfRange(value, 25_000, 25_100));
        ann.start();
        Requests.Digest digest =
                new Requests.Digest(1, new PartitionId(2), DotSet.EMPTY, Bytes.EMPTY, List.of(), 1000, 0, soon());
        assertRefused(ann.storage().call(digest), Refusal.Reason.DAMAGED);
        AssignmentAck assumed = ann.accepted().restart();
        assertThat(assumed.notVoting()).containsExactly(new PartitionId(2));
        assertRefused(ann.storage().call(reading(cart)), Refusal.Reason.NOT_VOTING);
        for (PartitionClock clock : done(ann.storage().call(new Requests.Clocks(Set.of())))) {
            boolean isLeftOut = clock.partition().number() == 2;
            assertThat(clock.voting()).isEqualTo(!isLeftOut);
            assertThat(clock.clock()).isEqualTo(isLeftOut ? DotSet.EMPTY : clockOf(before, clock.partition()));
        }
        for (int partition : List.of(0, 1, 3)) {
            String key = keyIn(partition) + " 7";
            PartitionId of = new Partitioning(StorageRig.PARTITIONS).partitionOf(Key.of(key));
            if (of.number() != 2) {
                assertThat(ann.row(key)).isEqualTo(ben.row(key));
            }
        }
        assertThat(folder.resolve("ann/engine.damaged-1")).isDirectory();
        assertThat(health(ann)).isEqualTo(GOOD);
        ann.pull(ben);
        ann.pull(cyd);
        assertThat(ann.row(cart)).isEqualTo(ben.row(cart));
        assertThat(ann.restart().notVoting()).isEmpty();
    }

    private static DotSet clockOf(List<PartitionClock> clocks, PartitionId partition) {
        return clocks.stream()
                .filter(clock -> clock.partition().equals(partition))
                .findFirst()
                .orElseThrow()
                .clock();
    }

    @Test
    @DisabledIfSystemProperty(named = "dotkv.engine", matches = "log", disabledReason = "these are files of RocksDB")
    void aRebuildThatWasCutOffIsDoneAgainOrFinished() throws IOException {
        String cart = keyIn(2);
        fill(cart);
        Path engine = folder.resolve("ann/engine");
        Path mark = folder.resolve("ann/engine.unreadable");
        Path rebuilt = folder.resolve("ann/engine.rebuilt");
        Files.writeString(mark, "something was unreadable");
        Files.createDirectories(rebuilt);
        Files.writeString(rebuilt.resolve("CURRENT"), "half of a copy");
        assertThat(ann.start().notVoting()).isEmpty();
        assertThat(ann.row(cart)).isEqualTo(ben.row(cart));
        ann.close();
        assertThat(mark).doesNotExist();
        Files.writeString(mark, "something was unreadable");
        Files.move(engine, rebuilt);
        assertThat(ann.start().notVoting()).isEmpty();
        assertThat(ann.row(cart)).isEqualTo(ben.row(cart));
        assertThat(rebuilt).doesNotExist();
    }
}
