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
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import java.nio.file.Path;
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
final class WaitingLockTest extends LockServiceGrpc.LockServiceImplBase {
    @TempDir
    Path folder;

    private final CompletableFuture<StreamObserver<LockResponse>> waiting = new CompletableFuture<>();
    private volatile boolean isCancelled;
    private GuardedNode node;
    private Future<LockResponse> call;

    @Override
    public void lock(LockRequest request, StreamObserver<LockResponse> out) {
        ((ServerCallStreamObserver<LockResponse>) out).setOnCancelHandler(() -> isCancelled = true);
        waiting.complete(out);
    }

    @BeforeEach
    void start() throws Exception {
        TestIssuer root = TestIssuer.root("root", 1);
        root.issue("node/n1", 2).writeTo(folder.resolve("n1"), pem(root));
        root.issue("user/web", 3).writeTo(folder.resolve("web"), pem(root));
        node = new GuardedNode(folder, "", this);
        node.cluster.store(writerOf("a/"));
        call = LockServiceGrpc.newFutureStub(node.connect("web", ""))
                .withDeadlineAfter(PATIENCE)
                .lock(LockRequest.newBuilder().setName("a/job").build());
        await("it waits", waiting::isDone);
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
        waiting.join().onNext(LockResponse.newBuilder().setAcquired(true).build());
        waiting.join().onCompleted();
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
        await("the handler gives up", () -> isCancelled);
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
