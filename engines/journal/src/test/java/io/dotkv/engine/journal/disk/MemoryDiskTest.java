package io.dotkv.engine.journal.disk;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dotkv.kernel.ports.SeededRandom;
import java.io.IOException;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

class MemoryDiskTest extends DiskContract {
    private final MemoryDisk disk = new MemoryDisk(new SeededRandom(1));

    @Override
    Disk disk() {
        return disk;
    }

    @Test
    void theLossOfPowerTearsAndReordersOnlyWhatWasNotSynced() throws IOException {
        Set<String> outcomes = new TreeSet<>();
        for (int round = 0; round < 300; round++) {
            DiskFile file = disk.open("a");
            disk.sync();
            file.write(0, block('o'));
            file.sync();
            file.write(0, bytes("n".repeat(1024)));
            file.writeDurably(4096, block((char) ('a' + round % 26)));
            disk.powerLoss();
            String left = contentOf(disk.open("a"));
            assertThat(left.substring(1024))
                    .isEqualTo("o".repeat(3072)
                            + Character.toString('a' + round % 26).repeat(4096));
            outcomes.add("" + left.charAt(0) + left.charAt(511) + left.charAt(512));
        }
        assertThat(outcomes).containsExactly("nnn", "nno", "oon", "ooo");
    }

    @Test
    void unsyncedNamesAreLostInAnyOrderThatLosesNoFile() throws IOException {
        Set<String> outcomes = new TreeSet<>();
        for (int round = 0; round < 200; round++) {
            Disk folder = disk.folder("f" + round);
            folder.open("a").close();
            folder.sync();
            folder.rename("a", "b");
            folder.open("a").close();
            folder.open("c").close();
            disk.powerLoss();
            outcomes.add(String.join("", folder.list()));
        }
        assertThat(outcomes).containsExactly("a", "ab", "abc", "ac", "b", "bc");
    }

    @Test
    void aFailureIsOverAtOnceAndACrashAtTheRestart() throws IOException {
        DiskFile file = disk.open("a");
        disk.failAfter(0);
        assertThatThrownBy(file::sync).isInstanceOf(IOException.class);
        disk.crashAfter(1);
        file.write(0, bytes("kept"));
        assertThatThrownBy(file::sync).isInstanceOf(IOException.class);
        assertThatThrownBy(disk::list).isInstanceOf(IOException.class);
        disk.restart();

        assertThatThrownBy(file::size).isInstanceOf(IOException.class);
        assertThat(contentOf(disk.open("a"))).isEqualTo("kept");
    }

    @Test
    void aFullDiskTakesWhatFitsAndStillOverwrites() throws IOException {
        DiskFile file = disk.folder("f").open("a");
        disk.limitTo(3);
        assertThatThrownBy(() -> file.write(0, bytes("abcd"))).hasMessage("No space left on device");
        file.write(0, bytes("x"));
        disk.flip(disk.paths().getFirst(), 1);

        assertThat(contentOf(file)).isEqualTo("x8c");
        assertThat(disk.freeBytes()).isZero();
    }
}
