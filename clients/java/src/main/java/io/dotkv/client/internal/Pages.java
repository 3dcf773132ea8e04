package io.dotkv.client.internal;

import io.dotkv.client.data.Page;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.Spliterator;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;
import org.jspecify.annotations.Nullable;

/** Makes the pages of a scan. */
public final class Pages {
    private Pages() {}

    /** @param nextToken as a node sends it: empty on the last page */
    public static <T> Page<T> of(List<T> items, String nextToken) {
        return new Page<>(items, nextToken.isEmpty() ? Optional.empty() : Optional.of(nextToken));
    }

    /**
     * The items of all pages. A page is read when its first item is needed, also if the stream is parallel.
     *
     * @param read gets the token of the page before, and nothing for the first
     */
    public static <T> Stream<T> stream(Function<Optional<String>, Page<T>> read) {
        return StreamSupport.stream(new Items<>(read), false);
    }

    private static final class Items<T> implements Spliterator<T> {
        private final Function<Optional<String>, Page<T>> read;
        private Iterator<T> items = Collections.emptyIterator();
        private Optional<String> token = Optional.empty();
        private boolean hasPages = true;

        Items(Function<Optional<String>, Page<T>> read) {
            this.read = read;
        }

        @Override
        public boolean tryAdvance(Consumer<? super T> action) {
            while (!items.hasNext() && hasPages) {
                Page<T> page = read.apply(token);
                items = page.items().iterator();
                token = page.nextToken();
                hasPages = token.isPresent();
            }
            if (!items.hasNext()) {
                return false;
            }
            action.accept(items.next());
            return true;
        }

        @Override
        public @Nullable Spliterator<T> trySplit() {
            return null;
        }

        @Override
        public long estimateSize() {
            return Long.MAX_VALUE;
        }

        @Override
        public int characteristics() {
            return ORDERED | NONNULL;
        }
    }
}
