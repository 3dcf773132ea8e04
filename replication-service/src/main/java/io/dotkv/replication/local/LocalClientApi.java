package io.dotkv.replication.local;

import io.dotkv.kernel.DatabaseKeys;
import io.dotkv.kernel.Key;
import io.dotkv.kernel.ports.Clock;
import io.dotkv.replication.api.AdminOperation;
import io.dotkv.replication.api.BackupOperation;
import io.dotkv.replication.api.BatchOperation;
import io.dotkv.replication.api.ClientApi;
import io.dotkv.replication.api.CommitCommands;
import io.dotkv.replication.api.CountCopies;
import io.dotkv.replication.api.Failure;
import io.dotkv.replication.api.FeedOperation;
import io.dotkv.replication.api.ListFewKeys;
import io.dotkv.replication.api.LockOperation;
import io.dotkv.replication.api.Operation;
import io.dotkv.replication.api.Principal;
import io.dotkv.replication.api.RequestContext;
import io.dotkv.replication.api.Result;
import io.dotkv.replication.api.RunCommands;
import io.dotkv.replication.api.ScrubReport;
import io.dotkv.replication.api.SpillCommands;
import io.dotkv.replication.api.StrictOperation;
import io.dotkv.replication.backup.BackupOperations;
import io.dotkv.replication.feed.FeedOperations;
import io.dotkv.replication.strict.GroupScan;
import io.dotkv.replication.strict.LockOperations;
import io.dotkv.replication.strict.StrictOperations;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * The innermost client API. It hands each operation to the part of the replication layer that admits and coordinates
 * that operation. Wrappers around this class check roles and take batches apart. Any thread.
 */
public final class LocalClientApi implements ClientApi {

    private static final Failure RESERVED = new Failure(
            Failure.Reason.INVALID_REQUEST,
            "The request was refused and nothing was done: its key begins with the bytes " + Key.RESERVED
                    + ", which are reserved for internal rows.");

    private final LocalReplication layer;
    private final StrictOperations strict;
    private final LockOperations locks;
    private final FeedOperations feeds;
    private final BackupOperations backups;

    public LocalClientApi(LocalReplication layer, Clock clock) {
        this.layer = layer;
        this.strict = new StrictOperations(layer.strict(), layer);
        GroupScan groups = new GroupScan(layer.strict(), layer);
        this.locks = new LockOperations(layer.strict(), groups);
        this.feeds = new FeedOperations(layer.feeds(), groups, clock);
        this.backups = new BackupOperations(layer.backups());
    }

    @Override
    @SuppressWarnings("unchecked") // The type of an operation determines that of its result.
    public <R> CompletionStage<Result<R>> execute(RequestContext context, Operation<R> operation) {
        Failure waits = layer.unfinishedUpgrade();
        return waits == null || operation instanceof Operation.Authorize || operation instanceof Operation.Session
                ? (CompletionStage<Result<R>>) begin(context.caller(), operation)
                : Result.refused(waits);
    }

    private CompletionStage<?> begin(Principal caller, Operation<?> operation) {
        return switch (operation) {
            case Operation.Write write when !write.key().isInternal() -> layer.write(write);
            case Operation.Read read when !read.key().isInternal() -> layer.read(read);
            case Operation.ReadContent(Operation.Read read, Optional<String> page, boolean namesLargeString)
            when !read.key().isInternal() ->
                page.map(token -> layer.contentPage(read, token, namesLargeString))
                        .orElseGet(() -> layer.content(read));
            case Operation.Scan scan when !DatabaseKeys.isInternalPrefix(scan.prefix()) -> layer.scan(scan);
            case Operation.Explain(Key key)
            when !key.isInternal() -> layer.admin().explain(key);
            case FeedOperation<?> feed when !namesReserved(feed) -> feeds.begin(caller, feed);
            case Operation.Write _,
                    Operation.Read _,
                    Operation.ReadContent _,
                    Operation.Scan _,
                    Operation.Explain _,
                    FeedOperation<?> _ -> Result.refused(RESERVED);
            case RunCommands commands -> layer.run(commands);
            case CommitCommands commit -> layer.commit(commit);
            case SpillCommands spill -> layer.spill(spill);
            case CountCopies count -> layer.admin().count(count);
            case StrictOperation<?> onGroup -> strict.begin(caller, onGroup);
            case LockOperation<?> lock -> locks.begin(lock);
            case ListFewKeys list -> layer.list(list);
            case BackupOperation<?> backup -> backups.begin(backup);
            case AdminOperation<?> admin -> administer(admin);
            case Operation.Session _ -> new CompletableFuture<>();
            case Operation.Authorize _ -> Result.done(true);
            case Operation.Invalid<?> invalid -> Result.refused(invalid.failure());
            case BatchOperation<?> _ -> throw new IllegalArgumentException("no wrapper has taken the batch apart");
        };
    }

    private static boolean namesReserved(Operation<?> operation) {
        return operation.access().stream()
                .flatMap(access -> access.key().stream())
                .anyMatch(key -> key.startsWith(Key.RESERVED));
    }

    private CompletionStage<?> administer(AdminOperation<?> operation) {
        return switch (operation) {
            case AdminOperation.Scrub scrub -> scrub(scrub);
            case AdminOperation.Converge(var goal) -> layer.admin().converge(goal);
            case AdminOperation.PullNow(boolean isFar) ->
                layer.admin().pullNow(isFar).thenApply(_ -> new Result.Done<>(true));
            case AdminOperation.GetPulls _ -> Result.done(layer.admin().pulls());
            case AdminOperation.GetRegionLag _ -> Result.done(layer.admin().regionLags());
        };
    }

    private CompletionStage<Result<ScrubReport>> scrub(AdminOperation.Scrub scrub) {
        AtomicBoolean isWanted = new AtomicBoolean(true);
        CompletionStage<Result<ScrubReport>> result = layer.scrub(scrub.job(), soFar -> {
            if (isWanted.get()) {
                scrub.progress().accept(soFar);
            }
            return isWanted.get();
        });
        var _ = result.whenComplete((report, cancelled) -> isWanted.set(false));
        return result;
    }
}
