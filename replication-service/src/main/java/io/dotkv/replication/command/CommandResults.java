package io.dotkv.replication.command;

import io.dotkv.commands.Executed;
import io.dotkv.replication.api.Result;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** The results of the commands of one operation, which arrive in any order and on any thread. */
final class CommandResults {

    private final List<@Nullable Result<Executed>> results;
    private final CompletableFuture<Result<List<Result<Executed>>>> all = new CompletableFuture<>();
    private int open;
    private boolean isClosed;

    CommandResults(int commands) {
        this.results = new ArrayList<>(commands);
    }

    CompletableFuture<Result<List<Result<Executed>>>> all() {
        return all;
    }

    synchronized void add(Result<Executed> result) {
        if (!isClosed) {
            results.add(result);
        }
    }

    /** Leaves room for the result of the next command, and returns who takes it. */
    synchronized Consumer<Result<Executed>> reserve() {
        if (isClosed) {
            return _ -> {};
        }
        int index = results.size();
        results.add(null);
        open++;
        return result -> {
            synchronized (this) {
                open -= results.get(index) == null ? 1 : 0;
                results.set(index, Objects.requireNonNullElse(results.get(index), result));
            }
            endIfWhole();
        };
    }

    /** No further command gets a result. */
    synchronized void seal() {
        isClosed = true;
    }

    /** The same, and ends the operation as soon as no result is missing. Not under a lock. */
    void close() {
        seal();
        endIfWhole();
    }

    /** The commands whose results are still missing get this one. */
    void abandon(Result<Executed> result) {
        synchronized (this) {
            results.replaceAll(each -> each == null ? result : each);
            open = 0;
        }
        close();
    }

    private void endIfWhole() {
        List<Result<Executed>> whole;
        synchronized (this) {
            if (!isClosed || open > 0) {
                return;
            }
            whole = new ArrayList<>(results.size());
            for (Result<Executed> result : results) {
                whole.add(Objects.requireNonNull(result));
            }
        }
        all.complete(new Result.Done<>(whole));
    }
}
