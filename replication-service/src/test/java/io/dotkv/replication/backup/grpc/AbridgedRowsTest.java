package io.dotkv.replication.backup.grpc;

import static org.assertj.core.api.Assertions.assertThat;

import io.dotkv.kernel.Actor;
import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.Dot;
import io.dotkv.kernel.DotSet;
import io.dotkv.kernel.HybridTime;
import io.dotkv.kernel.Key;
import io.dotkv.kernel.Leaf;
import io.dotkv.kernel.Renewal;
import io.dotkv.kernel.Row;
import io.dotkv.proto.backup.v1.BackupRow;
import io.dotkv.storage.api.RowPage.KeyedRow;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Which rows an incremental backup takes from the backup before. */
class AbridgedRowsTest {
    private static final Actor A = new Actor(1, 1);
    private static final Leaf RENEWED = new Leaf(
            new Dot(A, 1),
            Bytes.EMPTY,
            HybridTime.ZERO,
            Bytes.utf8("v"),
            7,
            new Renewal(new Dot(A, 2), HybridTime.ZERO));

    private static BackupRow since(long counter) {
        KeyedRow row = new KeyedRow(Key.of("k"), new Row(List.of(RENEWED), DotSet.EMPTY));
        return BackupCodec.encode(List.of(row), DotSet.upTo(A, counter)).getRows(0);
    }

    @Test
    void aRowIsSentAgainOnceAfterACancelHasChangedIt() {
        DotSet cancel = DotSet.of(new Dot(A, 3));
        List<KeyedRow> rows = List.of(new KeyedRow(Key.of("k"), new Row(List.of(RENEWED), cancel)));
        assertThat(BackupCodec.encode(rows, DotSet.upTo(A, 2)).getRows(0).getAbridged())
                .isFalse();
        assertThat(BackupCodec.encode(rows, DotSet.upTo(A, 3)).getRows(0).getAbridged())
                .isTrue();
    }

    @Test
    void aRowIsSentAgainOnceAfterItsRenewal() {
        assertThat(since(1).getAbridged()).isFalse();
        assertThat(since(1).getLeaves(0).getExpiresMillis()).isEqualTo(7);
        assertThat(since(2).getAbridged()).isTrue();
    }
}
