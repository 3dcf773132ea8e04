package io.dotkv.storage.api;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.ImmutableSortedMap;
import io.dotkv.kernel.Actor;
import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.Delta;
import io.dotkv.kernel.Dot;
import io.dotkv.kernel.DotSet;
import io.dotkv.kernel.Key;
import io.dotkv.kernel.PartitionId;
import io.dotkv.kernel.encoding.MalformedException;
import java.util.List;
import org.junit.jupiter.api.Test;

class CommandBatchTest {
    @Test
    void aBatchThatKeepsOnlyItsEncodedFormFreesItsWritesAndStaysTheSame() throws MalformedException {
        Dot dot = new Dot(new Actor(1, 1), 1);
        Delta delta = new Delta(new Key(Bytes.utf8("k")), List.of(), DotSet.of(dot), List.of(dot));
        List<PackedWrites.Write> writes = List.of(new PackedWrites.Write(delta, "id"));
        CommandBatch batch = new CommandBatch(
                new BatchId(dot.actor(), 1),
                ImmutableSortedMap.of(new PartitionId(0), new Term(1, 1)),
                1,
                new PackedWrites(writes),
                List.of());
        long weightBytes = batch.weightBytes();

        batch.keepOnlyEncoded();

        assertThat(batch.writes()).isEqualTo(writes);
        assertThat(batch.writes().getFirst().delta()).isNotSameAs(delta);
        assertThat(batch.weightBytes()).isEqualTo(weightBytes);
        assertThat(CommandBatch.decode(batch.in(new Term(2, 1)).encode()).writes())
                .isEqualTo(writes);
    }
}
