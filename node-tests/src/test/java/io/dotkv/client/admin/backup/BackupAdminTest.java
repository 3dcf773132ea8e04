package io.dotkv.client.admin.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dotkv.client.DotKv;
import io.dotkv.client.keys.Scan;
import io.dotkv.launcher.node.SharedNode;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CancellationException;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

@Tag("integration")
@ExtendWith(SharedNode.class)
class BackupAdminTest {
    @Test
    void aProgramBacksUpChangesAndRestoresThemUnderAnotherPrefix(@TempDir Path folder) throws Exception {
        String prefix = UUID.randomUUID() + "/";
        try (DotKv db = DotKv.connect(SharedNode.endpoint().toString()).withTimeout(Duration.ofMinutes(1))) {
            BackupAdmin backups = db.admin().backups();
            db.keys().put(prefix + "kept", "1");
            db.keys().put(prefix + "deleted", "2");
            Backup full = backups.create(folder);
            db.keys().delete(prefix + "deleted");
            db.keys().put(prefix + "added", "3");

            Backup changes = backups.async()
                    .create(folder, BackupOptions.DEFAULT.incremental())
                    .toCompletableFuture()
                    .get();
            BackupChain chain = BackupStore.open(folder).chain(0);
            chain.verify();
            RestoreResult result = backups.restore(
                    chain,
                    RestoreOptions.DEFAULT.withPrefix(prefix).into("copy/").withMode(RestoreOptions.Mode.MISSING));

            assertThat(chain.backups()).containsExactly(changes, full);
            assertThat(changes.parentId()).contains(full.id());
            assertThat(result.written()).isEqualTo(2);
            assertThat(db.keys().scanKeys(Scan.prefix("copy/"))).containsExactly("copy/added", "copy/kept");
        }
    }

    @Test
    void aResumedBackupCopiesThePartitionsAgainThatHaveChangedSince(@TempDir Path folder) throws IOException {
        String prefix = UUID.randomUUID() + "/";
        List<String> keys = IntStream.range(0, 50).mapToObj(key -> prefix + key).toList();
        try (DotKv db = DotKv.connect(SharedNode.endpoint().toString()).withTimeout(Duration.ofMinutes(1))) {
            BackupAdmin backups = db.admin().backups();
            BackupListener stopping = new BackupListener() {
                @Override
                public void partitions(int done, int total) {
                    if (done == total) {
                        throw new CancellationException();
                    }
                }
            };
            assertThatThrownBy(() -> backups.withListener(stopping).create(folder))
                    .isInstanceOf(CancellationException.class);
            keys.forEach(key -> db.keys().put(key, "late"));

            backups.create(folder, BackupOptions.DEFAULT.resuming());

            RestoreOptions copy = RestoreOptions.DEFAULT.withPrefix(prefix).into(prefix + "copy/");
            assertThat(backups.restore(BackupStore.open(folder).chain(0), copy).written())
                    .isEqualTo(keys.size());
        }
    }

    @Test
    void aFolderTakesOneBackupAtATime(@TempDir Path folder) throws IOException {
        try (DotKv db = DotKv.connect(SharedNode.endpoint().toString()).withTimeout(Duration.ofMinutes(1))) {
            BackupAdmin backups = db.admin().backups();
            BackupListener second = new BackupListener() {
                @Override
                public void partitions(int done, int total) {
                    assertThatThrownBy(() -> backups.create(folder)).isInstanceOf(BackupException.class);
                    throw new CancellationException();
                }
            };

            assertThatThrownBy(() -> backups.withListener(second).create(folder))
                    .isInstanceOf(CancellationException.class);
            assertThat(backups.create(folder, BackupOptions.DEFAULT.resuming()).number())
                    .isEqualTo(1);
        }
    }
}
