package io.dotkv.redis.script;

import io.dotkv.commands.Reply;
import io.dotkv.kernel.Bytes;
import io.dotkv.redis.Request;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * What a script runs with.
 *
 * @param seed of {@code math.random}
 * @param commands runs a call from any thread; its stage may complete on any thread
 * @param function which function of a library is called; empty for a script
 * @param killedBy gives the command that has killed the run, or null. It neither throws nor allocates
 * @param onLimit is told the error, on any thread, if the run is ended at a limit of time or memory
 */
record Invocation(
        List<Bytes> keys,
        List<Bytes> arguments,
        int seed,
        Function<Request, CompletionStage<Reply>> commands,
        String function,
        Supplier<@Nullable String> killedBy,
        Consumer<String> onLimit) {

    /** For a script that nobody kills. */
    Invocation(List<Bytes> keys, List<Bytes> arguments, int seed, Function<Request, CompletionStage<Reply>> commands) {
        this(keys, arguments, seed, commands, "", () -> null, _ -> {});
    }
}
