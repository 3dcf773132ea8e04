package io.dotkv.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.dotkv.kernel.NodeIdentity;
import io.dotkv.wire.identity.Identification;
import io.grpc.ManagedChannel;
import org.junit.jupiter.api.Test;

/** No channel here connects: that takes a call. */
class PeerChannelsTest {
    private static ManagedChannel toAny(PeerChannels channels, int port) {
        return channels.toAny(NodeIdentity.UNKNOWN, "127.0.0.1:" + port, Identification.BY_HEADERS);
    }

    @Test
    void onlyTheLastAddressesThatWereTriedAndThoseOfNodesKeepTheirChannels() {
        try (EventLoops loops = new EventLoops(1);
                PeerChannels channels = new PeerChannels(loops, WireCompression.NONE, new OpenGuard())) {
            ManagedChannel ofNobody = toAny(channels, 1);
            ManagedChannel ofNode = toAny(channels, 2);
            var _ = channels.to(new NodeIdentity("cluster", "a"), "127.0.0.1:2", Identification.BY_HEADERS);

            for (int more = 0; more < PeerChannels.MAX_TRIED; more++) {
                assertThat(toAny(channels, 3 + more).isShutdown()).isFalse();
            }

            assertThat(ofNobody.isShutdown()).isTrue();
            assertThat(ofNode.isShutdown()).isFalse();
            assertThat(toAny(channels, 1).isShutdown()).isFalse();
        }
    }

    @Test
    void eachStreamToANodeHasItsOwnConnectionOnItsOwnLoop() {
        try (EventLoops loops = new EventLoops(4);
                PeerChannels channels = new PeerChannels(loops, WireCompression.NONE, new OpenGuard())) {
            ManagedChannel shared = toAny(channels, 1);
            var streams =
                    channels.forStreams("a", () -> NodeIdentity.UNKNOWN, "127.0.0.1:1", Identification.BY_HEADERS, 3);

            shared.shutdown();

            assertThat(streams).map(each -> each.channel().isShutdown()).containsExactly(true, false, false);
            assertThat(streams).map(PeerChannels.Pinned::loop).doesNotHaveDuplicates();
        }
    }
}
