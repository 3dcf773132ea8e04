package io.dotkv.engine.journal.disk;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.EOFException;
import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import org.junit.jupiter.api.Test;

/** What every disk does while it has power. */
abstract class DiskContract {
    abstract Disk disk();

    static MemorySegment bytes(String text) {
        return MemorySegment.ofArray(text.getBytes(ISO_8859_1));
    }

    static MemorySegment block(char filling) {
        return Arena.ofAuto().allocate(Disk.BLOCK_BYTES, Disk.BLOCK_BYTES).fill((byte) filling);
    }

    static String contentOf(DiskFile file) throws IOException {
        byte[] content = new byte[(int) file.size()];
        file.read(0, MemorySegment.ofArray(content));
        return new String(content, ISO_8859_1);
    }

    @Test
    void aFileHoldsWhatWasWrittenAndZerosBetween() throws IOException {
        DiskFile file = disk().open("a");
        file.write(0, bytes("x".repeat(300_000)));
        file.truncate(2);
        file.truncate(9);
        file.write(4, bytes("yz"));
        file.sync();

        assertThat(contentOf(disk().open("a"))).isEqualTo("xx\0\0yz");
        assertThatThrownBy(() -> file.read(5, bytes("..."))).isInstanceOf(EOFException.class);
        assertThat(file.readCached(5, bytes("..."))).isFalse();
    }

    @Test
    void durableAndBufferedWritesMixAlsoAfterARename() throws IOException {
        DiskFile file = disk().open("a");
        file.write(0, bytes("ab"));
        disk().rename("a", "b");
        DiskFile other = disk().open("a");
        file.writeDurably(4096, block('c'));
        file.writeDurably(0, block('d'));
        file.write(1, bytes("e"));

        assertThat(contentOf(file)).isEqualTo("de" + "d".repeat(4094) + "c".repeat(4096));
        assertThat(other.size()).isZero();
    }

    @Test
    void whoHasAFileOpenReadsItAfterItWasReplacedOrDeleted() throws IOException {
        DiskFile replaced = disk().open("a");
        replaced.write(0, bytes("old"));
        DiskFile deleted = disk().open("b");
        deleted.write(0, bytes("new"));
        disk().rename("b", "a");
        assertThat(contentOf(disk().open("a"))).isEqualTo("new");
        disk().delete("a");
        disk().delete("a");

        assertThat(disk().list()).isEmpty();
        assertThat(contentOf(replaced)).isEqualTo("old");
        assertThat(contentOf(deleted)).isEqualTo("new");
    }

    @Test
    void filesAreListedInOrderWithoutFolders() throws IOException {
        disk().open("b").close();
        disk().open("a").close();
        disk().folder("c").open("d").close();
        disk().sync();

        assertThat(disk().list()).containsExactly("a", "b");
        assertThat(disk().folder("c").list()).containsExactly("d");
        assertThat(disk().freeBytes()).isPositive();
    }

    @Test
    void aClosedFileRefuses() throws IOException {
        DiskFile file = disk().open("a");
        file.write(0, bytes("a"));
        file.close();

        assertThatThrownBy(() -> file.read(0, bytes("."))).isInstanceOf(IOException.class);
        assertThatThrownBy(() -> file.writeDurably(0, block('a'))).isInstanceOf(IOException.class);
        assertThat(file.readCached(0, bytes("."))).isFalse();
    }

    @Test
    void anInterruptClosesNothingAndIsKept() throws IOException {
        Thread.currentThread().interrupt();
        try {
            DiskFile file = disk().folder("f").open("a");
            file.writeDurably(0, block('a'));
            file.write(0, bytes("b"));
            file.sync();
            disk().sync();
            assertThat(contentOf(file)).startsWith("ba");
        } finally {
            assertThat(Thread.interrupted()).isTrue();
        }
    }
}
