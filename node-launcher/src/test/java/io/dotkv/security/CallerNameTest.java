package io.dotkv.security;

import static io.dotkv.security.GuardedNode.PATIENCE;
import static io.dotkv.security.TestIssuer.pem;
import static org.assertj.core.api.Assertions.assertThat;

import io.dotkv.proto.security.v1.Grant;
import io.dotkv.proto.security.v1.Policy;
import io.dotkv.proto.security.v1.Role;
import io.dotkv.proto.security.v1.User;
import io.dotkv.proto.strict.v1.Entry;
import io.dotkv.proto.strict.v1.PutRequest;
import io.dotkv.proto.strict.v1.PutResponse;
import io.dotkv.proto.strict.v1.StrictServiceGrpc;
import io.dotkv.replication.strict.grpc.StrictGrpcService;
import io.grpc.stub.StreamObserver;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Strict keys keep the request ids of users apart by this name. */
@Tag("integration")
final class CallerNameTest extends StrictServiceGrpc.StrictServiceImplBase {
    @Override
    public void put(PutRequest request, StreamObserver<PutResponse> out) {
        out.onNext(PutResponse.newBuilder()
                .setCurrent(Entry.newBuilder().setValue(StrictGrpcService.USER.get()))
                .build());
        out.onCompleted();
    }

    @Test
    void aServiceLearnsTheUserOfItsCall(@TempDir Path folder) throws Exception {
        TestIssuer root = TestIssuer.root("root", 1);
        root.issue("node/n1", 2).writeTo(folder.resolve("n1"), pem(root));
        root.issue("user/web", 3).writeTo(folder.resolve("web"), pem(root));
        try (GuardedNode node = new GuardedNode(folder, "", this)) {
            node.cluster.store(Policy.newBuilder()
                    .addUsers(User.newBuilder()
                            .setName("web")
                            .addGrants(Grant.newBuilder().setRole(Role.WRITE)))
                    .build());
            PutResponse response = StrictServiceGrpc.newBlockingStub(node.connect("web", ""))
                    .withDeadlineAfter(PATIENCE)
                    .put(PutRequest.newBuilder().setKey("k").build());
            assertThat(response.getCurrent().getValue()).isEqualTo("web");
        }
    }
}
