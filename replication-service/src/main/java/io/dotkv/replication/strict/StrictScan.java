package io.dotkv.replication.strict;

import com.google.common.collect.Lists;
import com.google.common.collect.Maps;
import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.Key;
import io.dotkv.replication.api.Consistency;
import io.dotkv.replication.api.Failure;
import io.dotkv.replication.api.Operation;
import io.dotkv.replication.api.Portion;
import io.dotkv.replication.api.Replication;
import io.dotkv.replication.api.Result;
import io.dotkv.replication.api.ScanPage;
import io.dotkv.replication.api.StrictOperation.Page;
import io.dotkv.replication.route.FailureMessages;
import io.dotkv.replication.route.TokenCodec;
import io.dotkv.replication.route.Topology;
import io.dotkv.replication.strict.paxos.Chosen;
import io.dotkv.storage.api.ScanRange;
import io.dotkv.storage.api.strict.Group;
import io.dotkv.storage.api.strict.KeySpace;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.stream.Stream;

/**
 * Lists the strict keys with a prefix, page by page. A scan at {@code QUORUM} finds the rows of groups. A row can hold
 * a proposal that is never chosen, so each group is then read like any strict key. Pages have whole groups, in byte
 * order of their names.
 *
 * <p>Any thread.
 */
public final class StrictScan {
    private static final String SUBJECT = "The scan of strict keys";
    private static final int READS_AT_ONCE = 64;

    /** A page ends with the group that exceeds this, so it stays below the 4 MiB that clients take by default. */
    private static final int PAGE_BYTES = 1 << 20;

    private static final int ENTRY_BYTES = 64;

    private final StrictKeys keys;
    private final Replication rows;

    public StrictScan(StrictKeys keys, Replication rows) {
        this.keys = keys;
        this.rows = rows;
    }

    /**
     * Reads up to so many groups.
     *
     * @param token of the page before; empty for the first
     * @param start the name of the group after which a first page begins
     */
    public CompletionStage<Result<Page>> page(Bytes prefix, String token, Bytes start, int groups, long deadlineNanos) {
        Topology topology = keys.port().topology().get();
        if (topology == null) {
            return Result.refused(FailureMessages.noCluster(SUBJECT));
        }
        StrictPageTokens tokens = new StrictPageTokens(topology.agreement().clusterKey(), prefix);
        Optional<Bytes> after = token.isEmpty() ? Optional.of(start) : tokens.open(token);
        if (after.isEmpty()) {
            return Result.refused(new Failure(
                    Failure.Reason.MALFORMED_TOKEN,
                    SUBJECT + " was not done: the page token is altered, or belongs to another prefix or cluster. "
                            + "Pass it exactly as it was returned."));
        }
        List<Bytes> ranges = groupPrefixes(prefix).stream()
                .filter(range -> after.get().startsWith(range) || after.get().compareTo(range) < 0)
                .toList();
        Paging paging = new Paging(topology, prefix, groups, deadlineNanos);
        return Result.then(
                paging.list(ranges, after.get()),
                listed -> Result.then(
                        paging.read(Lists.partition(paging.found, READS_AT_ONCE)),
                        read -> Result.done(new Page(paging.entries, paging.end.map(tokens::seal)))));
    }

    /**
     * What the names of the groups begin with that can have a key with this prefix; ascending and disjoint. A key can
     * have its tag behind the prefix, and is then in a group that begins with a brace.
     */
    static List<Bytes> groupPrefixes(Bytes prefix) {
        String text = new String(prefix.array(), StandardCharsets.ISO_8859_1);
        int open = text.indexOf('{');
        if (prefix.isEmpty() || (open >= 0 && text.indexOf('}', open) >= 0)) {
            return List.of(KeySpace.groupOf(prefix));
        }
        Bytes tags = Bytes.wrap((open < 0 ? "{" : text.substring(open)).getBytes(StandardCharsets.ISO_8859_1));
        return Stream.of(prefix, tags).distinct().sorted().toList();
    }

    /** One page. Its steps follow each other on changing threads. */
    private final class Paging {
        private final Topology topology;
        private final Bytes prefix;
        private final int groups;
        private final long deadlineNanos;
        private final List<Key> found = new ArrayList<>();
        private final Map<Bytes, Group.Entry> entries = new LinkedHashMap<>();
        private long bytes;

        /** The name of the last group, if more can follow. */
        private Optional<Bytes> end = Optional.empty();

        Paging(Topology topology, Bytes prefix, int groups, long deadlineNanos) {
            this.topology = topology;
            this.prefix = prefix;
            this.groups = groups;
            this.deadlineNanos = deadlineNanos;
        }

        CompletionStage<Result<Boolean>> list(List<Bytes> ranges, Bytes after) {
            if (ranges.isEmpty() || end.isPresent()) {
                return Result.done(true);
            } else if (found.size() == groups) {
                endAt(found.getLast());
                return Result.done(true);
            }
            Bytes start = KeySpace.KEYS.prefix().concat(after).concat(Bytes.wrap(new byte[1]));
            Operation.Scan scan = new Operation.Scan(
                    KeySpace.KEYS.prefix().concat(ranges.getFirst()),
                    Optional.empty(),
                    groups - found.size(),
                    Consistency.QUORUM,
                    Portion.WHOLE,
                    false,
                    deadlineNanos,
                    new ScanRange(start, Bytes.EMPTY, false));
            return rows.scan(scan).thenCompose(result -> switch (result) {
                case Result.Failed<ScanPage> failed -> Result.refused(withoutLevels(failed.failure()));
                case Result.Done<ScanPage>(ScanPage page) -> {
                    take(scan, page);
                    yield list(ranges.subList(1, ranges.size()), after);
                }
            });
        }

        private void take(Operation.Scan scan, ScanPage page) {
            page.entries().forEach(entry -> found.add(entry.key()));
            try {
                if (page.next().isPresent()) {
                    endAt(new Key(topology.tokens().page(page.next().get(), scan.prefix(), scan.range())));
                }
            } catch (TokenCodec.RefusedException e) {
                throw new IllegalStateException("this node refuses its own page token", e);
            }
        }

        private void endAt(Key row) {
            end = Optional.of(KeySpace.KEYS.nameOf(row));
        }

        CompletionStage<Result<Boolean>> read(List<List<Key>> waves) {
            if (waves.isEmpty() || bytes > PAGE_BYTES) {
                return Result.done(true);
            }
            CompletionStage<Result<Boolean>> all = Result.done(true);
            for (Key row : waves.getFirst()) {
                CompletionStage<Result<Chosen>> begun = keys.read(row, deadlineNanos);
                all = Result.then(all, before -> Result.then(begun, chosen -> Result.done(add(row, chosen.group()))));
            }
            return Result.then(all, done -> read(waves.subList(1, waves.size())));
        }

        /** Whether the page had room for it. */
        private boolean add(Key row, Group group) {
            if (bytes > PAGE_BYTES) {
                return false;
            }
            Maps.filterKeys(group.entries(), key -> key.startsWith(prefix)).forEach((key, entry) -> {
                entries.put(key, entry);
                bytes += ENTRY_BYTES + key.length() + entry.value().length();
            });
            if (bytes > PAGE_BYTES) {
                endAt(row);
            }
            return true;
        }
    }

    private static Failure withoutLevels(Failure failure) {
        return failure.reason() != Failure.Reason.TOO_FEW_REPLICAS
                ? failure
                : new Failure(
                        failure.reason(),
                        SUBJECT + " was not done: it needs a majority of the replicas of every partition. Retry when "
                                + "more nodes are back; see `dotkv cluster status`.");
    }
}
