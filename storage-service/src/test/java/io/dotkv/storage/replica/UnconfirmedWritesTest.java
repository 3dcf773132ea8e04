package io.dotkv.storage.replica;

import static org.assertj.core.api.Assertions.assertThat;

import io.dotkv.commands.CommandId;
import io.dotkv.kernel.Actor;
import io.dotkv.kernel.Delta;
import io.dotkv.kernel.Dot;
import io.dotkv.kernel.DotSet;
import io.dotkv.kernel.Key;
import io.dotkv.storage.api.KeyDot;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class UnconfirmedWritesTest {
    private static final Key KEY = Key.of("k");
    private static final CommandId READER = new CommandId(9, 0);

    private final UnconfirmedWrites writes = new UnconfirmedWrites();

    private static Dot dot(int counter) {
        return new Dot(new Actor(1, 1), counter);
    }

    private @Nullable Dot add(int counter, int call) {
        return writes.add(
                new Delta(KEY, List.of(), DotSet.of(dot(counter)), List.of(dot(counter))), new CommandId(call, 0));
    }

    private CompletableFuture<Boolean> await(int counter) {
        return writes.await(new KeyDot(KEY, dot(counter))).toCompletableFuture();
    }

    @Test
    void aReplyWaitsForAllEarlierWritesOfItsKeyAndForNoLaterOne() {
        assertThat(add(1, 1)).isNull();
        assertThat(add(2, 2)).isEqualTo(dot(1));
        assertThat(add(3, 3)).isEqualTo(dot(2));
        CompletableFuture<Boolean> second = await(2);

        writes.confirm(new KeyDot(KEY, dot(2)), false);
        assertThat(second).isNotDone();
        writes.confirm(new KeyDot(KEY, dot(1)), false);
        assertThat(second).isCompletedWithValue(true);

        assertThat(writes.before(KEY, READER)).isEqualTo(dot(3));
        assertThat(writes.before(Key.of("other"), READER)).isNull();
    }

    @Test
    void theCommandsOfOneCallWaitOnlyForEarlierCalls() {
        add(1, 1);
        add(2, 2);
        assertThat(add(3, 2)).isEqualTo(dot(1));

        writes.confirm(new KeyDot(KEY, dot(3)), true);
        assertThat(writes.before(KEY, READER)).isNull();
    }

    @Test
    void aWriteThatNobodyConfirmsIsForgotten() {
        add(1, 1);
        CompletableFuture<Boolean> first = await(1);
        writes.look(TimeUnit.SECONDS.toNanos(10));
        assertThat(first).isNotDone();

        writes.look(TimeUnit.MINUTES.toNanos(1));
        assertThat(first).isCompletedWithValue(false);
        assertThat(writes.before(KEY, READER)).isNull();
    }
}
