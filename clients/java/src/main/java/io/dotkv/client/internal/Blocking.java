package io.dotkv.client.internal;

import io.dotkv.client.call.DotKvException;
import io.dotkv.client.call.ErrorCode;
import io.dotkv.client.call.UnknownOutcomeException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;

/** The blocking form of an asynchronous call. */
public final class Blocking {
    private Blocking() {}

    /**
     * Waits for a stage, and throws what it failed with. An interruption cancels it, stays set, and is an unknown
     * outcome with the reason {@code INTERRUPTED}.
     */
    public static <T> T await(CompletionStage<T> stage) {
        CompletableFuture<T> future = stage.toCompletableFuture();
        if (Channels.isIoThread() && !future.isDone()) {
            future.cancel(false);
            throw new IllegalStateException("a blocking call on the I/O thread of a client would never end; "
                    + "use the asynchronous form, or a stage such as thenApplyAsync");
        }
        try {
            return future.get();
        } catch (InterruptedException interrupted) {
            future.cancel(false);
            Thread.currentThread().interrupt();
            throw new UnknownOutcomeException(
                    "the call was interrupted.", ErrorCode.CANCELLED, "INTERRUPTED", null, "");
        } catch (ExecutionException failed) {
            Throwable cause = failed.getCause();
            if (cause instanceof DotKvException failure) {
                // Its own stack is that of the I/O thread, which tells the user nothing.
                failure.fillInStackTrace();
            }
            if (cause instanceof Error error) {
                throw error;
            }
            throw cause instanceof RuntimeException unchecked ? unchecked : new CompletionException(cause);
        }
    }

    /** Waits for a stage that never fails, also if the thread is interrupted. On the I/O thread it does not wait. */
    public static void finish(CompletionStage<?> stage) {
        if (!Channels.isIoThread()) {
            stage.toCompletableFuture().join();
        }
    }
}
