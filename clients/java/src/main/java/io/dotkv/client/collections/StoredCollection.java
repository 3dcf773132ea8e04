package io.dotkv.client.collections;

import io.dotkv.client.data.Page;
import io.dotkv.client.internal.Blocking;
import io.dotkv.client.internal.Pages;
import java.util.Iterator;
import java.util.stream.Stream;

/**
 * The collection under a key. Its iterators and streams read a page when its first element is needed. The pages are no
 * snapshot: an element that is there all the time and keeps its score is returned exactly once. See {@link
 * CollectionKeys}.
 *
 * @param <E> the type of elements
 */
public abstract class StoredCollection<E> implements Iterable<E> {

    StoredCollection() {}

    /** The same calls without blocking. */
    public abstract AsyncStoredCollection<E> async();

    /** The number of elements. It costs the same for any size. */
    public final long size() {
        return Blocking.await(async().size());
    }

    /** One page of a range. */
    public final Page<E> page(ElementRange range) {
        return Blocking.await(async().page(range));
    }

    /** All elements: in their order for a sorted set or list, and otherwise in an arbitrary one. */
    public final Stream<E> stream() {
        return stream(ElementRange.ALL);
    }

    /** The elements of a range. */
    public final Stream<E> stream(ElementRange range) {
        return Pages.stream(token -> page(token.map(range::after).orElse(range)));
    }

    @Override
    public final Iterator<E> iterator() {
        return stream().iterator();
    }
}
