package io.dotkv.replication.api;

import io.dotkv.kernel.Bytes;
import java.util.concurrent.CompletionStage;

/** Stores a library of Lua functions. Only a node with the Redis port can run one to learn its functions. */
@FunctionalInterface
public interface LibraryLoader {

    /** Replaces the library of the same name, if the caller may. Any thread; the stage does not fail. */
    CompletionStage<Result<Boolean>> load(RequestContext caller, Bytes source);
}
