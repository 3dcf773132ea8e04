package io.dotkv.client.internal;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.Any;
import com.google.rpc.ErrorInfo;
import io.dotkv.client.call.Endpoint;
import io.dotkv.client.internal.CallFailed.Kind;
import io.dotkv.proto.replication.v1.Failure;
import io.grpc.Status;
import org.junit.jupiter.api.Test;

class CallFailedTest {
    @Test
    void aChangeOfThePolicyThatAnOlderNodeDoesNotKnowIsExplained() {
        Failure told = Failure.newBuilder()
                .setCode(Status.Code.FAILED_PRECONDITION.value())
                .setMessage("Nothing was changed: a change is empty.")
                .addDetails(Any.pack(
                        ErrorInfo.newBuilder().setReason("INVALID_CHANGE").build()))
                .build();

        assertThat(CallFailed.ofOperation(Endpoint.parseAll("a:1").getFirst(), Kind.WRITE, told))
                .hasMessageEndingWith("a:1 does not know this kind of change. Send it to an upgraded node.");
    }
}
