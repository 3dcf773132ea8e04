package io.dotkv.security;

import static io.dotkv.security.GuardedNode.PATIENCE;
import static io.dotkv.security.TestIssuer.pem;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.Any;
import com.google.protobuf.Message;
import com.google.protobuf.TextFormat;
import io.dotkv.client.call.Endpoint;
import io.dotkv.client.internal.ChannelSecurity;
import io.dotkv.client.internal.Channels;
import io.dotkv.net.CertificateFolder;
import io.dotkv.proto.replication.v1.WriteOutcome;
import io.dotkv.proto.security.v1.Grant;
import io.dotkv.proto.security.v1.Policy;
import io.dotkv.proto.security.v1.Role;
import io.dotkv.proto.security.v1.User;
import io.dotkv.proto.strict.v1.PipelineRequest;
import io.dotkv.proto.strict.v1.PipelineResponse;
import io.dotkv.proto.strict.v1.StrictServiceGrpc;
import io.dotkv.replication.api.Failure;
import io.dotkv.replication.api.Operation;
import io.dotkv.replication.api.RequestContext;
import io.dotkv.replication.api.Result;
import io.dotkv.replication.api.StrictOperation;
import io.dotkv.storage.api.strict.Receipt;
import io.grpc.Channel;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.protobuf.StatusProto;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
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
    private Channel channel;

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
        channels = new Channels(ChannelSecurity.of(CertificateFolder.read(folder.resolve("web")), ""));
        channel = channels.to(Endpoint.parse("127.0.0.1:" + node.port()));
    }

    @AfterAll
    void stop() {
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
            Get       | get { key: 'r/k' }
            Put       | put { key: 'w/k' value: 'v' }
            Delete    | delete { key: 'w/k' }
            Increment | increment { key: 'b/k' }
            Batch     | batch { operations { put { key: 'b/k' value: 'v' } } }
            """)
    void anAllowedOperationHasTheAnswerOfItsCall(String name, String request) throws Exception {
        served.clear();
        assertThat(piped(request)).isInstanceOf(Message.class).isEqualTo(called(request));
        assertThat(served).hasSize(2).startsWith("dotkv.strict.v1.StrictService/Pipeline/" + name);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
            get { key: 'w/k' }
            put { key: 'r/k' value: 'v' }
            put { key: 'w/k' value: 'v' only_if { absent: true } }
            delete { key: 'r/k' }
            increment { key: 'w/k' }
            batch { operations { put { key: 'w/k' value: 'v' } } }
            batch { operations { delete { key: 'b/{g}' } } operations { check { key: 'w/{g}' } } }
            """)
    void anOperationWithoutItsRoleIsDeniedAsItsCall(String request) throws Exception {
        served.clear();
        assertThat(piped(request)).isEqualTo(called(request)).asString().startsWith("PERMISSION_DENIED");
        assertThat(served).isEmpty();
    }

    @Test
    void aWriteThatMayHaveBeenAppliedSaysSo() throws Exception {
        String request = "put { key: 'w/k' value: 'v' request_id: 'late' }";
        assertThat(piped(request)).isEqualTo(called(request)).asString().contains("UNKNOWN");
    }

    /** The answer, or the failure as text. */
    private Object piped(String text) throws Exception {
        var stream = StrictServiceGrpc.newBlockingV2Stub(channel)
                .withDeadlineAfter(PATIENCE)
                .pipeline();
        stream.write(TextFormat.parse("id: 9 " + text, PipelineRequest.class));
        stream.halfClose();
        PipelineResponse response = stream.read();
        assertThat(stream.read()).isNull();
        assertThat(response.getId()).isEqualTo(9);
        return response.hasFailure()
                ? textOf(response.getFailure().getCode(), response.getFailure().getDetailsList())
                : response.getField(PipelineResponse.getDescriptor()
                        .findFieldByNumber(response.getResultCase().getNumber()));
    }

    private Object called(String text) throws Exception {
        PipelineRequest request = TextFormat.parse(text, PipelineRequest.class);
        var calls = StrictServiceGrpc.newBlockingStub(channel).withDeadlineAfter(PATIENCE);
        try {
            return switch (request.getOperationCase()) {
                case GET -> calls.get(request.getGet());
                case PUT -> calls.put(request.getPut());
                case DELETE -> calls.delete(request.getDelete());
                case INCREMENT -> calls.increment(request.getIncrement());
                case BATCH -> calls.batch(request.getBatch());
                case OPERATION_NOT_SET -> throw new IllegalArgumentException(text);
            };
        } catch (StatusRuntimeException e) {
            com.google.rpc.Status status = Objects.requireNonNull(StatusProto.fromThrowable(e));
            return textOf(status.getCode(), status.getDetailsList());
        }
    }

    private static String textOf(int code, List<Any> details) throws Exception {
        StringBuilder text = new StringBuilder(Status.fromCodeValue(code).getCode() + " ");
        for (Any detail : details) {
            text.append(detail.is(WriteOutcome.class) ? detail.unpack(WriteOutcome.class) : detail);
        }
        return text.toString();
    }
}
