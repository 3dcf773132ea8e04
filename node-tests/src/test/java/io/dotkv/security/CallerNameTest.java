package io.dotkv.security;

import static io.dotkv.security.GuardedNode.PATIENCE;
import static io.dotkv.security.TestIssuer.pem;
import static org.assertj.core.api.Assertions.assertThat;

import io.dotkv.proto.security.v1.Grant;
import io.dotkv.proto.security.v1.Policy;
import io.dotkv.proto.security.v1.Role;
import io.dotkv.proto.security.v1.User;
import io.dotkv.proto.strict.v1.PutRequest;
import io.dotkv.proto.strict.v1.StrictServiceGrpc;
import io.dotkv.replication.api.Operation;
import io.dotkv.replication.api.RequestContext;
import io.dotkv.replication.api.Result;
import io.dotkv.replication.api.StrictOperation;
import io.dotkv.storage.api.strict.Receipt;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Strict keys keep the request ids of users apart by this name. */
@Tag("integration")
final class CallerNameTest {

    private final List<String> callers = new CopyOnWriteArrayList<>();

    private CompletionStage<?> write(RequestContext context, Operation<?> operation) {
        callers.add(context.caller().name());
        return Result.done(new StrictOperation.Verdict(Receipt.Status.APPLIED, 1, List.of(), List.of()));
    }

    @Test
    void aServiceLearnsTheUserOfItsCall(@TempDir Path folder) throws Exception {
        TestIssuer root = TestIssuer.root("root", 1);
        root.issue("node/n1", 2).writeTo(folder.resolve("n1"), pem(root));
        root.issue("user/web", 3).writeTo(folder.resolve("web"), pem(root));
        try (GuardedNode node = new GuardedNode(folder, "", this::write)) {
            node.cluster.store(Policy.newBuilder()
                    .addUsers(User.newBuilder()
                            .setName("web")
                            .addGrants(Grant.newBuilder().setRole(Role.WRITE)))
                    .build());
            var _ = StrictServiceGrpc.newBlockingStub(node.connect("web", ""))
                    .withDeadlineAfter(PATIENCE)
                    .put(PutRequest.newBuilder().setKey("k").setValue("v").build());
            assertThat(callers).containsExactly("web");
        }
    }
}
