package io.dotkv.redis.blocking;

import static org.assertj.core.api.Assertions.assertThat;

import io.dotkv.commands.Reply;
import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.Key;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class PopWindowsTest {
    private static final Key QUEUE = Key.of("q");

    private final PopWindows windows = new PopWindows();
    private final List<CompletableFuture<Void>> pops =
            Stream.generate(() -> windows.enter(QUEUE)).limit(300).toList();

    @Test
    void largeJobsArePoppedEightAtATimeAndDelayNoOtherKey() {
        assertThat(begunAfter(Reply.of(Bytes.wrap(new byte[100_000])))).isEqualTo(1 + 8);
        assertThat(windows.enter(Key.of("other"))).isDone();
    }

    @Test
    void aSmallReplyLetsMorePopsBegin() {
        assertThat(begunAfter(Reply.NIL_ARRAY)).isEqualTo(1 + 64);
    }

    @Test
    void aFaultLetsAllPopsBegin() {
        assertThat(begunAfter(Reply.Failed.notApplied("No majority answers."))).isEqualTo(300);
    }

    private long begunAfter(Reply reply) {
        windows.leave(QUEUE, reply);
        return pops.stream().takeWhile(CompletableFuture::isDone).count();
    }
}
