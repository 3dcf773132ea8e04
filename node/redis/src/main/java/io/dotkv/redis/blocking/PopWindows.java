package io.dotkv.redis.blocking;

import io.dotkv.commands.Reply;
import io.dotkv.kernel.Key;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;

/**
 * Bounds how many blocking pops of a node make their first attempt on one key at a time. The size of a job is unknown
 * before its pop, and hundreds of large ones would not commit within their deadlines. The other pops wait here in
 * order, before their deadlines begin.
 *
 * <p>Any thread.
 */
final class PopWindows {
    private static final int USUAL_POPS = 8;

    /** The bound after a small reply, so that many small jobs share a commit. */
    private static final int SMALL_POPS = 64;

    private final Map<Key, Window> byKey = new HashMap<>();

    private static final class Window {
        final ArrayDeque<CompletableFuture<Void>> waiting = new ArrayDeque<>(0);
        int running;
        int limit = USUAL_POPS;
    }

    /** Completes when an attempt on a stored key may begin. The attempt must {@link #leave} afterwards. */
    synchronized CompletableFuture<Void> enter(Key key) {
        Window window = byKey.computeIfAbsent(key, _ -> new Window());
        if (window.running < window.limit) {
            window.running++;
            return CompletableFuture.completedFuture(null);
        }
        window.waiting.add(new CompletableFuture<>());
        return window.waiting.getLast();
    }

    /**
     * After a fault all waiting pops begin, so that their errors do not come one deadline after another.
     *
     * @param isLarge whether the client has needed a reservation for its replies
     */
    void leave(Key key, Reply reply, boolean isLarge) {
        List<CompletableFuture<Void>> next = new ArrayList<>(0);
        synchronized (this) {
            Window window = Objects.requireNonNull(byKey.get(key));
            window.running--;
            window.limit = isLarge ? USUAL_POPS : SMALL_POPS;
            while (!window.waiting.isEmpty() && (window.running < window.limit || Reply.isFault(reply))) {
                window.running++;
                next.add(window.waiting.remove());
            }
            if (window.running == 0) {
                byKey.remove(key);
            }
        }
        next.forEach(each -> each.complete(null));
    }
}
