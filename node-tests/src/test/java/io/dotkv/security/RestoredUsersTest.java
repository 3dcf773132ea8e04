package io.dotkv.security;

import static io.dotkv.security.GuardedNode.whoAmI;
import static io.dotkv.security.TestIssuer.pem;
import static org.assertj.core.api.Assertions.assertThat;

import io.dotkv.client.admin.backup.BackupStore;
import io.dotkv.launcher.Run;
import io.dotkv.proto.security.v1.ExportPolicyRequest;
import io.dotkv.proto.security.v1.GetPolicyRequest;
import io.dotkv.proto.security.v1.Grant;
import io.dotkv.proto.security.v1.Limits;
import io.dotkv.proto.security.v1.Policy;
import io.dotkv.proto.security.v1.Revocation;
import io.dotkv.proto.security.v1.Role;
import io.dotkv.proto.security.v1.SecurityServiceGrpc;
import io.dotkv.proto.security.v1.Token;
import io.dotkv.proto.security.v1.User;
import io.dotkv.proto.security.v1.WhoAmIRequest;
import io.dotkv.replication.api.BackupOperation;
import io.dotkv.replication.api.Operation;
import io.dotkv.replication.api.RequestContext;
import io.dotkv.replication.api.Result;
import io.dotkv.replication.backup.grpc.BackupGrpcService;
import io.dotkv.tls.Secrets;
import io.grpc.Server;
import io.grpc.netty.NettyServerBuilder;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicInteger;
import org.assertj.core.api.InstanceOfAssertFactories;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Backups of a cluster without partitions. To lose the cluster is to replace its policy. */
@Tag("integration")
final class RestoredUsersTest {
    private static final User OPERATOR = user("operator", Role.OPERATE, "");
    private static final User WEB = user("web", Role.READ, "shop/").toBuilder()
            .setLimits(Limits.newBuilder().setRequestsPerSecond(1000))
            .build();

    private final AtomicInteger restores = new AtomicInteger();
    private final Path folder;

    @AutoClose
    private final GuardedNode node;

    RestoredUsersTest(@TempDir Path folder) throws Exception {
        this.folder = folder;
        TestIssuer root = TestIssuer.root("root", 1);
        root.issue("node/n1", 0x10).writeTo(folder.resolve("n1"), pem(root));
        root.issue("user/operator", 0x11).writeTo(folder.resolve("operator"), pem(root));
        root.issue("user/web", 0x12).writeTo(folder.resolve("web"), pem(root));
        root.issue("user/web", 0x13).writeTo(folder.resolve("revoked"), pem(root));
        node = new GuardedNode(folder, "", this::withoutPartitions);
    }

    private CompletionStage<?> withoutPartitions(RequestContext context, Operation<?> operation) {
        if (operation instanceof BackupOperation.BeginInstant) {
            return Result.done(new BackupOperation.PinnedInstant(0, 0, List.of(), "it has no partitions"));
        } else if (operation instanceof BackupOperation.DescribeSource) {
            return Result.done(new BackupOperation.Source("old", 0, 0));
        }
        if (operation instanceof BackupOperation.RecordBackup) {
            return Result.done(true);
        }
        restores.incrementAndGet();
        return Result.done(new BackupOperation.RestoreTarget("new", 3));
    }

    private static User user(String name, Role role, String prefix) {
        return User.newBuilder()
                .setName(name)
                .addGrants(Grant.newBuilder().setRole(role).setPrefix(prefix))
                .setLimits(Limits.getDefaultInstance())
                .build();
    }

    private void backUpAndLose(Policy.Builder policy) {
        node.cluster.store(policy.addUsers(OPERATOR).build());
        node.run(0, "backup create ~/backups --certs ~/operator");
        node.cluster.store(Policy.getDefaultInstance());
    }

    private Policy policy() throws IOException {
        return SecurityServiceGrpc.newBlockingStub(node.connect("n1", ""))
                .withDeadlineAfter(GuardedNode.PATIENCE)
                .getPolicy(GetPolicyRequest.getDefaultInstance())
                .getPolicy();
    }

    @Test
    void usersComeBackOnRequestWithTheirRevocationsAndWithoutTokens() throws IOException {
        backUpAndLose(Policy.newBuilder()
                .addUsers(WEB)
                .addTokens(Token.newBuilder().setUser("web").setSha256(Secrets.hash("secret")))
                .addRevokedCertificates("13")
                .addRevocations(Revocation.newBuilder().setSerial("13").setIssuer("CN=root")));
        assertThat(BackupStore.open(folder.resolve("backups")).manifest(0))
                .extracting("policy.tokens")
                .asInstanceOf(InstanceOfAssertFactories.LIST)
                .isEmpty();
        node.manage("restore ~/backups");
        assertThat(policy().getUsersList()).isEmpty();

        assertThat(node.manage("restore ~/backups --users")).containsPattern("users +2");

        assertThat(policy().getUsersList()).containsExactly(OPERATOR, WEB);
        assertThat(whoAmI(node.connect("web", ""))).isEqualTo("user web");
        assertThat(whoAmI(node.connect("revoked", ""))).isEqualTo("CERTIFICATE_REVOKED");
    }

    @Test
    void aRoleInSomeDatabasesComesBackAndIsNeverShownAsOneInAll() throws IOException {
        Grant restricted = WEB.getGrants(0).toBuilder().addDatabases(2).build();
        backUpAndLose(Policy.newBuilder().addUsers(WEB.toBuilder().setGrants(0, restricted)));
        node.manage("restore ~/backups --users");

        for (String line : List.of("role list -o json --certs ~/n1", "security whoami -o json --certs ~/web")) {
            assertThat(node.run(0, line).out().replaceAll("[\\s\"]", ""))
                    .contains("grants:[{role:ROLE_UNSPECIFIED,prefix:shop/}]")
                    .contains("databaseGrants:[{role:READ,prefix:shop/,databases:[2]}]");
        }
        var admin = SecurityServiceGrpc.newBlockingStub(node.connect("n1", "")).withDeadlineAfter(GuardedNode.PATIENCE);
        var web = SecurityServiceGrpc.newBlockingStub(node.connect("web", "")).withDeadlineAfter(GuardedNode.PATIENCE);
        Policy exported =
                admin.exportPolicy(ExportPolicyRequest.getDefaultInstance()).getPolicy();
        assertThat(List.of(
                        policy().getUsers(1).getGrants(0),
                        exported.getUsers(1).getGrants(0),
                        web.whoAmI(WhoAmIRequest.getDefaultInstance()).getGrants(0)))
                .containsOnly(restricted.toBuilder()
                        .clearRole()
                        .setRoleInDatabases(restricted.getRole())
                        .build());
    }

    @Test
    void anyNumberOfUsersIsAddedAndThoseThatExistStay() throws IOException {
        Policy.Builder many = Policy.newBuilder().addUsers(WEB);
        for (int number = 0; number < 400; number++) {
            many.addUsers(user("user-" + number, Role.WRITE, ""));
        }
        backUpAndLose(many);
        User newer = user("web", Role.WRITE, "cart/");
        node.cluster.store(Policy.newBuilder().addUsers(newer).build());

        Run run = node.run(0, "restore ~/backups --users --mode overwrite --certs ~/n1");

        assertThat(run.err()).contains("other roles or limits", "web");
        assertThat(policy().getUsersList()).hasSize(402).contains(newer);
    }

    @Test
    void aRevocationThatWouldCutOffANodeIsRefusedBeforeAnythingIsRestored() throws IOException {
        backUpAndLose(Policy.newBuilder()
                .addRevokedCertificates("10")
                .addRevocations(Revocation.newBuilder().setSerial("10").setIssuer("CN=other")));
        node.otherMembers.add("silent");

        assertThat(node.run(6, "restore ~/backups --users --certs ~/n1").err()).contains("would cut off n1");

        assertThat(restores).hasValue(0);
        assertThat(policy().getUsersList()).isEmpty();
    }

    @Test
    void aNodeThatCannotExportUsersIsBackedUpWithoutThem() throws IOException {
        Server older = NettyServerBuilder.forAddress(new InetSocketAddress(InetAddress.ofLiteral("127.0.0.1"), 0))
                .addService(new BackupGrpcService(node.rpcs(GuardedNode.api(this::withoutPartitions))))
                .build()
                .start();
        try {
            Run run = Run.of("backup", "create", folder + "/backups", "-e", "127.0.0.1:" + older.getPort());
            assertThat(run.err()).contains("has no users");
            assertThat(run.exitCode()).isZero();
        } finally {
            older.shutdownNow();
        }

        assertThat(node.run(6, "restore ~/backups --users --certs ~/n1").err()).contains("has no users");

        assertThat(restores).hasValue(0);
    }
}
