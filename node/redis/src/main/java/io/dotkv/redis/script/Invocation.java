package io.dotkv.redis.script;

import io.dotkv.commands.Reply;
import io.dotkv.kernel.Bytes;
import io.dotkv.redis.Request;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;

/**
 * What a script runs with.
 *
 * @param seed of {@code math.random}
 * @param commands runs a call from any thread; its stage may complete on any thread
 */
record Invocation(
        List<Bytes> keys, List<Bytes> arguments, int seed, Function<Request, CompletionStage<Reply>> commands) {}
