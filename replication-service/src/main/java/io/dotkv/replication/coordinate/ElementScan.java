package io.dotkv.replication.coordinate;

import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.Key;
import io.dotkv.kernel.Leaf;
import io.dotkv.kernel.collections.Element;
import io.dotkv.kernel.collections.ElementRows;
import io.dotkv.kernel.collections.Kind;
import io.dotkv.kernel.types.ElementLeaves;
import io.dotkv.kernel.types.LiveElements;
import io.dotkv.replication.api.Consistency;
import io.dotkv.replication.api.Failure;
import io.dotkv.replication.api.Operation;
import io.dotkv.replication.api.Result;
import io.dotkv.replication.route.KeyText;
import io.dotkv.replication.route.ReplicaClient;
import io.dotkv.replication.route.Topology;
import io.dotkv.storage.api.Outcome;
import io.dotkv.storage.api.Refusal;
import io.dotkv.storage.api.Requests;
import io.dotkv.storage.api.RowPage;
import io.dotkv.storage.api.ScanMode;
import io.dotkv.storage.api.ScanRange;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * Reads the element rows of one collection page by page, from the replicas that have answered the read of its key. So
 * they are joined at the level of that read. Any thread.
 *
 * @param owner the row of the key
 */
record ElementScan(Topology topology, ElementRows rows, JoinedRow owner, LiveElements live, Operation.Read read) {

    private static final int PAGE_ROWS = 1_000;

    /** A string of 1 MiB is read in one call, and so from one moment of each replica. */
    private static final int STRING_PAGE_ROWS = 1_100;

    /**
     * The elements whose digests are in a range, also those in the row of the key.
     *
     * @param stored how many of them have a row
     * @param last the end of the range; empty for the end of the collection
     */
    record ElementPage(List<Leaf> leaves, int stored, Optional<Bytes> last) {}

    /** @param after a digest; empty for the first page */
    CompletionStage<Result<ElementPage>> page(Bytes after) {
        Key control = rows.control();
        Requests.Scan request = new Requests.Scan(
                topology.placement(),
                control.bytes().concat(after),
                control.bytes(),
                rows.kind() == Kind.STRING ? STRING_PAGE_ROWS : PAGE_ROWS,
                Set.of(topology.partitionOf(control)),
                read.deadlineNanos(),
                ScanRange.ALL,
                false,
                ScanMode.MERGE,
                topology.levelOf(read, topology.partitionOf(control)) == Consistency.ONE);
        List<CompletionStage<Result<RowPage>>> calls = topology.all().stream()
                .filter(replica -> owner.answeredBy().contains(replica.node()))
                .map(replica -> fetch(replica, request))
                .toList();
        if (calls.size() < owner.answeredBy().size()) {
            return Result.refused(unavailable(false, "a replica has left"));
        }
        ScanMerge merge = new ScanMerge(topology.partitioning(), Comparator.naturalOrder());
        CompletionStage<Result<Boolean>> merged = Result.done(true);
        for (CompletionStage<Result<RowPage>> call : calls) {
            merged = Result.then(
                    merged,
                    _ -> Result.then(call, page -> {
                        merge.add(page);
                        return Result.done(true);
                    }));
        }
        return Result.then(merged, _ -> Result.done(pageOf(merge, after)));
    }

    private CompletionStage<Result<RowPage>> fetch(ReplicaClient replica, Requests.Scan request) {
        CompletableFuture<Result<RowPage>> page = new CompletableFuture<>();
        ReplicaClient.onEnd(replica.storage().call(request), outcome -> {
            topology.saw(outcome);
            boolean isBusy = outcome instanceof Outcome.Refused<RowPage>(Refusal refusal)
                    && refusal.reason() == Refusal.Reason.OVERLOADED;
            page.complete(
                    outcome instanceof Outcome.Done<RowPage>(RowPage found)
                            ? new Result.Done<>(found)
                            : new Result.NotApplied<>(unavailable(isBusy, replica.node() + ": " + outcome.trouble())));
        });
        return page;
    }

    private ElementPage pageOf(ScanMerge merge, Bytes after) {
        Optional<Bytes> last = Optional.ofNullable(merge.horizon()).map(rows::digestIn);
        List<Leaf> leaves = new ArrayList<>();
        int stored = 0;
        for (Key key : merge.keys()) {
            List<Leaf> element = live.in(merge.row(key)).leaves();
            leaves.addAll(element);
            stored += element.isEmpty() ? 0 : 1;
        }
        ElementLeaves.byName(rows.kind(), owner.row().leaves()).forEach((name, inline) -> {
            Bytes digest = Element.digestOf(name);
            if (digest.compareTo(after) > 0 && (last.isEmpty() || digest.compareTo(last.get()) <= 0)) {
                leaves.addAll(inline);
            }
        });
        return new ElementPage(leaves, stored, last);
    }

    private Failure unavailable(boolean isBusy, String why) {
        return new Failure(
                isBusy ? Failure.Reason.OVERLOADED : Failure.Reason.TOO_FEW_REPLICAS,
                "The elements of key " + KeyText.of(rows.owner()) + " were not read: " + why + ". Retry.");
    }
}
