package io.dotkv.replication.collection.grpc;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.Descriptors.MethodDescriptor;
import io.dotkv.kernel.ports.SeededRandom;
import io.dotkv.proto.collection.v1.DeleteRequest;
import io.dotkv.replication.api.RunCommands;
import io.dotkv.replication.grpc.codec.RequestIds;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class CollectionRequestTest {
    @Test
    void eachRequestWithAnIdCanBeMarkedAsARetry() {
        assertThat(DeleteRequest.getDescriptor()
                        .getFile()
                        .getServices()
                        .getFirst()
                        .getMethods())
                .map(MethodDescriptor::getInputType)
                .filteredOn(type -> type.findFieldByName("request_id") != null)
                .isNotEmpty()
                .allMatch(type -> type.findFieldByName("retry") != null);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void theMarkReachesTheCommand(boolean isRetry) {
        DeleteRequest delete = DeleteRequest.newBuilder()
                .setKey("k")
                .setRequestId("id")
                .setRetry(isRetry)
                .build();
        CollectionRequest request = new CollectionRequest(delete, new RequestIds(new SeededRandom(1)), 0);

        assertThat(CollectionWrites.delete(request).operation())
                .isInstanceOfSatisfying(
                        RunCommands.class, run -> assertThat(run.isRetry()).isEqualTo(isRetry));
    }
}
