package io.dotkv.redis.blocking;

import static org.assertj.core.api.Assertions.assertThat;

import io.dotkv.commands.Reply;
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
        assertThat(begunAfter(Reply.text("job"), true)).isEqualTo(1 + 8);
        assertThat(windows.enter(Key.of("other"))).isDone();
    }

    @Test
    void aSmallReplyLetsMorePopsBegin() {
        assertThat(begunAfter(Reply.NIL_ARRAY, false)).isEqualTo(1 + 64);
    }

    @Test
    void aFaultLetsAllPopsBegin() {
        assertThat(begunAfter(Reply.Failed.notApplied("No majority answers."), false))
                .isEqualTo(300);
    }

    private long begunAfter(Reply reply, boolean isLarge) {
        windows.leave(QUEUE, reply, isLarge);
        return pops.stream().takeWhile(CompletableFuture::isDone).count();
    }
}
