package io.dotkv.bus;

import io.dotkv.kernel.Bytes;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;

/** Lets the nodes ask each other for the key that a cursor of {@code SCAN} stands for. Any thread. */
public interface PeerBookmarks {

    /** For a node that is alone. */
    PeerBookmarks NONE = new PeerBookmarks() {
        @Override
        public void answerWith(Function<Cursor, Optional<Bytes>> own) {}

        @Override
        public CompletionStage<Optional<Bytes>> find(Cursor cursor) {
            return CompletableFuture.completedFuture(Optional.empty());
        }
    };

    /** @param prefix the literal start of the scan's pattern */
    record Cursor(int database, Bytes prefix, long number) {}

    /** @param own is called on any thread, and must not block */
    void answerWith(Function<Cursor, Optional<Bytes>> own);

    /** The last key before the cursor. Empty if no other node has told it in time. The stage never fails. */
    CompletionStage<Optional<Bytes>> find(Cursor cursor);
}
