package io.dotkv.security;

import static io.dotkv.security.GuardedNode.PATIENCE;
import static io.dotkv.security.GuardedNode.await;
import static io.dotkv.security.TestIssuer.pem;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dotkv.proto.security.v1.Grant;
import io.dotkv.proto.security.v1.Policy;
import io.dotkv.proto.security.v1.Role;
import io.dotkv.proto.security.v1.User;
import io.dotkv.proto.strict.v1.LockRequest;
import io.dotkv.proto.strict.v1.LockResponse;
import io.dotkv.proto.strict.v1.LockServiceGrpc;
import io.dotkv.replication.api.LockOperation;
import io.dotkv.replication.api.Result;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A Lock waits for long, so the guard keeps checking it. */
@Tag("integration")
final class WaitingLockTest {

    private static final String LEASE = "0".repeat(16);

    @TempDir
    Path folder;

    private final CompletableFuture<Result<List<LockOperation.Holder>>> waiting = new CompletableFuture<>();
    private GuardedNode node;
    private Future<LockResponse> call;

    @BeforeEach
    void start() throws Exception {
        TestIssuer root = TestIssuer.root("root", 1);
        root.issue("node/n1", 2).writeTo(folder.resolve("n1"), pem(root));
        root.issue("user/web", 3).writeTo(folder.resolve("web"), pem(root));
        node = new GuardedNode(folder, "", (_, _) -> waiting);
        node.cluster.store(writerOf("a/"));
        call = LockServiceGrpc.newFutureStub(node.connect("web", ""))
                .withDeadlineAfter(PATIENCE)
                .lock(LockRequest.newBuilder().setName("a/job").setLease(LEASE).build());
        await("it waits", () -> waiting.getNumberOfDependents() > 0);
    }

    @AfterEach
    void stop() {
        node.close();
    }

    private static Policy writerOf(String prefix) {
        return Policy.newBuilder()
                .addUsers(User.newBuilder()
                        .setName("web")
                        .addGrants(Grant.newBuilder().setRole(Role.WRITE).setPrefix(prefix)))
                .build();
    }

    private void grant() {
        waiting.complete(new Result.Done<>(List.of(new LockOperation.Holder(0, LEASE, "", 1, 1))));
    }

    @ParameterizedTest
    @CsvSource({
        "user delete web, UNAUTHENTICATED",
        "cert revoke 3, UNAUTHENTICATED",
        "role revoke web write a/, PERMISSION_DENIED"
    })
    void theWaitEndsWithTheRightsOfItsUser(String command, String status) throws Exception {
        node.manage(command);
        assertThatThrownBy(call::get).hasMessageContaining(status);
        await("the handler gives up", waiting::isCancelled);
    }

    @Test
    void aGrantAtTheMomentOfTheRevocationIsNotTold() {
        node.cluster.store(writerOf("b/"));
        grant();
        assertThatThrownBy(call::get).hasMessageContaining("PERMISSION_DENIED");
    }

    @Test
    void anotherChangeOfThePolicyLeavesItWaiting() throws Exception {
        node.manage("user create other");
        grant();
        assertThat(call.get().getAcquired()).isTrue();
    }
}
