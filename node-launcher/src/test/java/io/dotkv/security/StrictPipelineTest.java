package io.dotkv.security;

import static io.dotkv.security.GuardedNode.PATIENCE;
import static io.dotkv.security.TestIssuer.pem;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.TextFormat;
import io.dotkv.client.CallFailed;
import io.dotkv.client.Channels;
import io.dotkv.client.Credentials;
import io.dotkv.client.Endpoint;
import io.dotkv.client.Route;
import io.dotkv.proto.replication.v1.PipelineRequest;
import io.dotkv.proto.replication.v1.PipelineResponse;
import io.dotkv.proto.security.v1.Grant;
import io.dotkv.proto.security.v1.Policy;
import io.dotkv.proto.security.v1.Role;
import io.dotkv.proto.security.v1.User;
import io.dotkv.replication.api.Failure;
import io.dotkv.replication.api.Operation;
import io.dotkv.replication.api.RequestContext;
import io.dotkv.replication.api.Result;
import io.dotkv.replication.api.StrictOperation;
import io.dotkv.storage.api.strict.Receipt;
import io.dotkv.tls.TlsFiles;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A strict operation of a pipeline ends as its unary call does. The user may read r/, write w/, and do both in b/. */
@Tag("integration")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
final class StrictPipelineTest {
    private final List<String> served = new CopyOnWriteArrayList<>();
    private GuardedNode node;
    private Channels channels;
    private Route pipeline;
    private Route calls;

    @BeforeAll
    void start(@TempDir Path folder) throws Exception {
        TestIssuer root = TestIssuer.root("root", 1);
        root.issue("node/n1", 2).writeTo(folder.resolve("n1"), pem(root));
        root.issue("user/web", 3).writeTo(folder.resolve("web"), pem(root));
        node = new GuardedNode(folder, "", this::serve);
        node.cluster.store(Policy.newBuilder()
                .addUsers(User.newBuilder()
                        .setName("web")
                        .addGrants(Grant.newBuilder().setRole(Role.READ).setPrefix("r/"))
                        .addGrants(Grant.newBuilder().setRole(Role.WRITE).setPrefix("w/"))
                        .addGrants(Grant.newBuilder().setRole(Role.READ_WRITE).setPrefix("b/")))
                .build());
        channels = new Channels(Credentials.of(TlsFiles.read(folder.resolve("web")), ""));
        Endpoint endpoint = Endpoint.parse("127.0.0.1:" + node.port());
        pipeline = Route.Path.STREAM.to(endpoint, channels);
        calls = Route.Path.UNARY.to(endpoint, channels);
    }

    @AfterAll
    void stop() {
        pipeline.close();
        channels.close();
        node.close();
    }

    private CompletionStage<?> serve(RequestContext context, Operation<?> operation) {
        if (operation instanceof StrictOperation) {
            served.add(context.name());
        }
        return switch (operation) {
            case StrictOperation.Get get -> Result.done(new StrictOperation.Entry(get.key(), Optional.empty()));
            case StrictOperation.Transact write
            when write.requestId().equals("late") ->
                CompletableFuture.completedFuture(
                        new Result.Unknown<>(new Failure(Failure.Reason.DEADLINE, "It is late.")));
            case StrictOperation.Transact _ ->
                Result.done(new StrictOperation.Verdict(Receipt.Status.APPLIED, 7, List.of(3L), List.of()));
            default -> new CompletableFuture<>();
        };
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
            StrictGet       | strict_get { key: 'r/k' }
            StrictPut       | strict_put { key: 'w/k' value: 'v' }
            StrictDelete    | strict_delete { key: 'w/k' }
            StrictIncrement | strict_increment { key: 'b/k' }
            StrictBatch     | strict_batch { operations { put { key: 'b/k' value: 'v' } } }
            """)
    void anAllowedOperationHasTheAnswerOfItsCall(String name, String request) throws Exception {
        served.clear();
        assertThat(end(pipeline, request)).isInstanceOf(PipelineResponse.class).isEqualTo(end(calls, request));
        assertThat(served).hasSize(2).startsWith("dotkv.replication.v1.ReplicationService/Pipeline/" + name);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
            strict_get { key: 'w/k' }
            strict_put { key: 'r/k' value: 'v' }
            strict_put { key: 'w/k' value: 'v' only_if { absent: true } }
            strict_delete { key: 'r/k' }
            strict_increment { key: 'w/k' }
            strict_batch { operations { put { key: 'w/k' value: 'v' } } }
            strict_batch { operations { delete { key: 'b/{g}' } } operations { check { key: 'w/{g}' } } }
            """)
    void anOperationWithoutItsRoleIsDeniedAsItsCall(String request) throws Exception {
        served.clear();
        assertThat(end(pipeline, request))
                .isEqualTo(end(calls, request))
                .asString()
                .contains("PERMISSION_DENIED");
        assertThat(served).isEmpty();
    }

    @Test
    void aWriteThatMayHaveBeenAppliedSaysSo() throws Exception {
        String request = "strict_put { key: 'w/k' value: 'v' request_id: 'late' }";
        assertThat(end(pipeline, request))
                .isEqualTo(end(calls, request))
                .asString()
                .contains("UNKNOWN");
    }

    /** The answer without its id, or the failure as text. */
    private static Object end(Route route, String request) throws Exception {
        CompletableFuture<Object> end = new CompletableFuture<>();
        route.send(TextFormat.parse(request, PipelineRequest.class).toBuilder(), PATIENCE, new Route.Ended() {
            @Override
            public void answered(PipelineResponse response) {
                end.complete(response.toBuilder().clearId().build());
            }

            @Override
            public void failed(CallFailed failure) {
                end.complete(failure.code() + " " + failure.reason() + " " + failure.verdict());
            }
        });
        return end.get();
    }
}
