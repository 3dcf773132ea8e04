package io.dotkv.cli.format;

import io.dotkv.client.data.Page;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.function.BiFunction;
import java.util.function.Function;

/** Reads the pages of a scan, for a command that acts between them. Not thread-safe. */
public final class PageCursor<T> implements Iterator<List<T>> {
    private final Function<Optional<String>, Page<T>> read;
    private Optional<String> token = Optional.empty();
    private boolean hasNext = true;

    /** @param read gets the token of the page before, and nothing for the first */
    public PageCursor(Function<Optional<String>, Page<T>> read) {
        this.read = read;
    }

    /** @param after makes the scan that continues at a token */
    public static <S, T> PageCursor<T> of(S scan, BiFunction<S, String, S> after, Function<S, Page<T>> read) {
        return new PageCursor<>(
                token -> read.apply(token.map(text -> after.apply(scan, text)).orElse(scan)));
    }

    /** The same pages with other items. Call it before the first page is read. */
    public <U> PageCursor<U> map(Function<T, U> item) {
        return new PageCursor<>(
                read.andThen(page -> new Page<>(page.items().stream().map(item).toList(), page.nextToken())));
    }

    @Override
    public boolean hasNext() {
        return hasNext;
    }

    /** It may be empty although others follow. */
    @Override
    public List<T> next() {
        Page<T> page = read.apply(token);
        token = page.nextToken();
        hasNext = token.isPresent();
        return page.items();
    }
}
