package io.dotkv.engine.journal.disk;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.dotkv.kernel.system.PrivateFiles;
import io.dotkv.storage.api.engine.EngineException;
import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SystemDiskTest extends DiskContract {
    private Path folder;
    private SystemDisk disk;

    @BeforeEach
    void lock(@TempDir Path temporary) {
        folder = temporary.resolve("data/engine");
        disk = SystemDisk.lock(folder);
    }

    @AfterEach
    void unlock() {
        disk.close();
    }

    @Override
    Disk disk() {
        return disk;
    }

    @Test
    void aFolderIsUsedByOneAtATime() {
        assertThatThrownBy(() -> SystemDisk.lock(folder))
                .isInstanceOf(EngineException.class)
                .hasMessageContainingAll("another process uses it", "Stop that process or choose another folder");
        disk.close();
        disk = SystemDisk.lock(folder);
    }

    @Test
    void othersHaveNoAccess() throws IOException {
        disk.folder("f").open("a").close();

        assertThat(PrivateFiles.tighten(folder)).isZero();
    }

    @Test
    void whatWasJustWrittenIsReadFromTheCacheAlsoAfterARename() throws IOException {
        assumeTrue(Files.getFileStore(folder).type().matches("ext4|xfs"), "a file system that reads without waiting");
        MemorySegment written = bytes("abc".repeat(30_000));
        MemorySegment read = bytes(".".repeat(89_999));
        DiskFile file = disk.open("a");
        file.write(0, written);
        disk.rename("a", "b");

        assertThat(file.readCached(1, read)).isTrue();
        assertThat(read.mismatch(written.asSlice(1))).isEqualTo(-1);
    }
}
