package io.dotkv.server.limits;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class NoRoomTest {
    @ParameterizedTest
    @CsvSource(textBlock = """
            replication.v1.ReplicationService/PutMany,    ABORTED
            replication.v1.ReplicationService/DeleteMany, ABORTED
            collection.v1.CollectionService/Pop,          ABORTED
            strict.v1.StrictService/Batch,                ABORTED
            replication.v1.ReplicationService/GetMany,    RESOURCE_EXHAUSTED
            """)
    void aDroppedAnswerDoesNotClaimThatWritesWereNotApplied(String rpc, String code) {
        assertThat(NoRoom.forAnswerOf("dotkv." + rpc)).hasMessageStartingWith(code);
    }
}
