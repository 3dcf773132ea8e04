package io.dotkv.redis.program;

import io.dotkv.commands.Command;
import io.dotkv.commands.Executed;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** What others hear of a program once its changes are durable. */
public sealed interface Announcement {

    /** A change, for listeners and blocked clients. */
    record Change(
            Command command, Executed executed, @Nullable String origin) implements Announcement {}

    /** A published message. The next announcement waits for the stage of its sending. */
    record Message(Supplier<CompletionStage<?>> send) implements Announcement {}
}
