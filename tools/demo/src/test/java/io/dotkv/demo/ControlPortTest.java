package io.dotkv.demo;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dotkv.kernel.system.PrivateFiles;
import io.dotkv.proto.demo.v1.DemoServiceGrpc;
import io.dotkv.proto.demo.v1.GetDemoRequest;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.stub.MetadataUtils;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("integration")
class ControlPortTest {
    private static void call(ManagedChannel channel, String secret) {
        Metadata headers = new Metadata();
        if (!secret.isEmpty()) {
            headers.put(ControlPort.SECRET, secret);
        }
        var _ = DemoServiceGrpc.newBlockingStub(channel)
                .withInterceptors(MetadataUtils.newAttachHeadersInterceptor(headers))
                .withDeadlineAfter(Duration.ofMinutes(1))
                .getDemo(GetDemoRequest.getDefaultInstance());
    }

    @Test
    void onlyTheSecretInThePrivateFileReachesTheService(@TempDir Path folder) throws IOException {
        try (ControlPort port = new ControlPort(new DemoServiceGrpc.DemoServiceImplBase() {})) {
            Path file = folder.resolve("link");
            DemoLink written = port.link().withCut(3001, true).withCut(3002, true);
            written.write(file);
            DemoLink link = DemoLink.read(file);
            assertThat(link).isEqualTo(written);
            assertThat(PrivateFiles.isOpenToOthers(file)).isFalse();

            ManagedChannel channel = NettyChannelBuilder.forAddress(DemoNode.LOOPBACK, link.port())
                    .usePlaintext()
                    .build();
            try {
                assertThatThrownBy(() -> call(channel, "")).hasMessageStartingWith("UNAUTHENTICATED");
                assertThatThrownBy(() -> call(channel, "0".repeat(64))).hasMessageStartingWith("UNAUTHENTICATED");
                assertThatThrownBy(() -> call(channel, link.secret())).hasMessageStartingWith("UNIMPLEMENTED");
            } finally {
                channel.shutdownNow();
            }
        }
    }
}
