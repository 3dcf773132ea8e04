package io.dotkv.client.admin.backup;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.hash.Hashing;
import com.google.protobuf.ByteString;
import com.google.protobuf.util.JsonFormat;
import io.dotkv.launcher.Run;
import io.dotkv.proto.backup.v1.BackupManifest;
import io.dotkv.proto.backup.v1.BackupRow;
import io.dotkv.proto.backup.v1.BackupServiceGrpc;
import io.dotkv.proto.backup.v1.BeginRestoreRequest;
import io.dotkv.proto.backup.v1.BeginRestoreResponse;
import io.dotkv.proto.backup.v1.RestoreRowsRequest;
import io.dotkv.proto.backup.v1.RestoreRowsResponse;
import io.dotkv.server.limits.RequestSize;
import io.grpc.Server;
import io.grpc.netty.NettyServerBuilder;
import io.grpc.stub.StreamObserver;
import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.zip.GZIPOutputStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What {@code backup verify} accepts is sent in requests that a node takes. */
@Tag("integration")
class BackupRestorerTest {
    private final Path folder;
    private final Server server;
    private final List<RestoreRowsRequest> requests = new CopyOnWriteArrayList<>();

    BackupRestorerTest(@TempDir Path folder) throws IOException {
        this.folder = folder;
        server = NettyServerBuilder.forAddress(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))
                .maxInboundMessageSize(64 << 20)
                .addService(new RecordingNode())
                .build()
                .start();
    }

    private final class RecordingNode extends BackupServiceGrpc.BackupServiceImplBase {
        @Override
        public void beginRestore(BeginRestoreRequest request, StreamObserver<BeginRestoreResponse> out) {
            out.onNext(BeginRestoreResponse.getDefaultInstance());
            out.onCompleted();
        }

        @Override
        public void restoreRows(RestoreRowsRequest request, StreamObserver<RestoreRowsResponse> out) {
            requests.add(request);
            out.onNext(RestoreRowsResponse.getDefaultInstance());
            out.onCompleted();
        }
    }

    @AfterEach
    void stop() {
        server.shutdownNow();
    }

    /** Each leaf has seven fields. */
    private static BackupRow row(String key, int leaves) {
        BackupRow.Builder row = BackupRow.newBuilder().setKey(ByteString.copyFromUtf8(key));
        for (int counter = 1; counter <= leaves; counter++) {
            row.addLeavesBuilder()
                    .setTime(1)
                    .setPayload(row.getKey())
                    .getDotBuilder()
                    .setNode(1)
                    .setBoot(1)
                    .setCounter(counter);
        }
        return row.build();
    }

    private void writeBackup(BackupRow... rows) throws IOException {
        Path backup = Files.createDirectory(folder.resolve("backup-000001"));
        Path file = backup.resolve(BackupStore.partitionFile(0));
        try (OutputStream out = new BufferedOutputStream(new GZIPOutputStream(Files.newOutputStream(file)))) {
            for (BackupRow row : rows) {
                row.writeDelimitedTo(out);
            }
        }
        BackupManifest.Builder manifest = BackupManifest.newBuilder().setFormat(BackupStore.FORMAT);
        manifest.getSourceBuilder().setPartitions(1);
        manifest.addPartitionsBuilder()
                .setRows(rows.length)
                .setSha256(Hashing.sha256().hashBytes(Files.readAllBytes(file)).toString());
        String json = JsonFormat.printer().print(manifest);
        Files.writeString(backup.resolve(BackupStore.MANIFEST), json);
        Files.writeString(backup.resolve(BackupStore.CHECKSUM), BackupStore.checksumOf(json));
    }

    private Run verify() {
        return Run.of("backup", "verify", folder.toString());
    }

    private Run restore(String option) {
        return Run.of("restore", folder.toString(), "-e", "localhost:" + server.getPort(), "-t", "1m", option);
    }

    @Test
    void aRowWithAsManyFieldsAsARequestMayHaveIsSentAlone() throws IOException {
        writeBackup(row("a", 500), row("b", 71_400), row("c", 1), row("d", 1));

        assertThat(verify().exitCode()).isZero();
        assertThat(restore("--mode=missing").exitCode()).isZero();

        assertThat(requests).extracting(RestoreRowsRequest::getRowsCount).containsExactly(1, 1, 2);
        assertThat(requests)
                .allSatisfy(request -> RequestSize.checked(
                        request.toByteString().newInput(), RestoreRowsRequest.getDescriptor(), 64 << 20));
    }

    @Test
    void aRowThatNoNodeTakesIsFoundBeforeAnyWriteAndDoesNotHoldUpOtherPrefixes() throws IOException {
        writeBackup(row("a", 1), row("huge", 71_500));

        assertThat(List.of(verify(), restore("--mode=missing"))).allSatisfy(run -> {
            assertThat(run.err()).contains("huge", "too large for a request");
            assertThat(run.exitCode()).isEqualTo(6);
        });
        assertThat(requests).isEmpty();
        assertThat(restore("--prefix=a").exitCode()).isZero();
        assertThat(requests).hasSize(1);
    }

    @Test
    void fewerPartitionsAreRestoredAtOnceWhenRowsAreLarge() {
        assertThat(List.of(0, 8 << 20, 16 << 20, 50 << 20))
                .map(BackupRestorer::partitionsAtOnce)
                .containsExactly(4, 4, 2, 1);
    }
}
