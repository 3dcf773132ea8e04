package io.dotkv.client.admin.cluster;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dotkv.client.DotKv;
import io.dotkv.client.call.UnknownOutcomeException;
import io.dotkv.proto.cluster.v1.ClusterServiceGrpc;
import io.dotkv.proto.cluster.v1.UpdateDatabaseRequest;
import io.dotkv.proto.cluster.v1.UpdateDatabaseResponse;
import io.grpc.Server;
import io.grpc.netty.NettyServerBuilder;
import io.grpc.stub.StreamObserver;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import org.junit.jupiter.api.Test;

class DatabaseChangeTest {
    @Test
    void aChangeThatHasBegunHasAnUnknownOutcomeIfNoNodeTellsItsEnd() throws IOException {
        Server node = NettyServerBuilder.forAddress(new InetSocketAddress(InetAddress.ofLiteral("127.0.0.1"), 0))
                .addService(new OnlyUpdates())
                .build()
                .start();
        try (DotKv db = DotKv.builder()
                .endpoints("127.0.0.1:" + node.getPort())
                .timeout(Duration.ofMinutes(1))
                .build()) {
            ClusterAdmin cluster = db.admin().cluster();

            assertThatThrownBy(() -> cluster.partitionBy(2, "slot"))
                    .isInstanceOf(UnknownOutcomeException.class)
                    .hasMessageContaining("has begun");
            assertThatThrownBy(() -> cluster.setDatabaseRegion(2, "eu"))
                    .isInstanceOf(UnknownOutcomeException.class)
                    .hasMessageContaining("has begun");
        } finally {
            node.shutdownNow();
        }
    }

    private static final class OnlyUpdates extends ClusterServiceGrpc.ClusterServiceImplBase {
        @Override
        public void updateDatabase(UpdateDatabaseRequest request, StreamObserver<UpdateDatabaseResponse> caller) {
            caller.onNext(UpdateDatabaseResponse.getDefaultInstance());
            caller.onCompleted();
        }
    }
}
