package io.dotkv.server.limits;

import static org.assertj.core.api.Assertions.assertThat;

import io.dotkv.proto.replication.v1.ReplicationServiceGrpc;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class NoRoomTest {
    @ParameterizedTest
    @CsvSource({"PutMany,ABORTED", "DeleteMany,ABORTED", "GetMany,RESOURCE_EXHAUSTED"})
    void aDroppedAnswerDoesNotClaimThatWritesWereNotApplied(String rpc, String code) {
        assertThat(NoRoom.forAnswerOf(ReplicationServiceGrpc.SERVICE_NAME + "/" + rpc))
                .hasMessageStartingWith(code);
    }
}
