package io.dotkv.simulation.workload;

import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.Dot;
import io.dotkv.kernel.Key;
import io.dotkv.kernel.Leaf;
import io.dotkv.kernel.types.Update;
import io.dotkv.replication.api.AppliedWrite;
import io.dotkv.replication.api.Consistency;
import io.dotkv.replication.api.ContextToken;
import io.dotkv.replication.api.Operation;
import io.dotkv.replication.api.PlainValues;
import io.dotkv.replication.api.Result;
import io.dotkv.simulation.history.FinalState;
import io.dotkv.storage.api.Mutation;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;

/**
 * A session store, at QUORUM or inside one region. In each round a session gets up to three renewals at once, sometimes
 * beside a delete, and is then read. The keys are reserved, so scans skip them.
 *
 * <p>A replica that has not heard from all others renews by copy. So copies are refused only in a cluster at rest.
 */
final class RenewalClient implements CheckedClients {
    private static final long NEVER = Long.MAX_VALUE;
    private static final long TIMEOUT_NANOS = 2_000 * ClientPorts.MILLI;

    private final ClientPorts ports;
    private final String prefix;
    private final Consistency level;
    private final List<Session> sessions = new ArrayList<>();
    private int requests;
    private boolean isOver;

    private static final class Session {
        private final Key key;
        private final AppliedWrite put;

        /** The instants of the last round with an acknowledgement. */
        private final TreeSet<Long> acknowledged = new TreeSet<>();

        /** Those of renewals that can still be applied at any time. */
        private final TreeSet<Long> unknown = new TreeSet<>();

        private boolean mayBeGone;
        private boolean isDeleted;

        Session(Key key, AppliedWrite put, long expiresMillis) {
            this.key = key;
            this.put = put;
            acknowledged.add(expiresMillis);
        }

        SortedSet<Long> possible() {
            TreeSet<Long> possible = new TreeSet<>(acknowledged);
            possible.addAll(unknown);
            return possible;
        }
    }

    RenewalClient(ClientPorts ports) {
        this(ports, "session-", Consistency.QUORUM);
    }

    /**
     * One that stays in a region, at LOCAL_QUORUM. Its sessions begin short, so that the other regions see them expire.
     */
    static RenewalClient in(ClientPorts ports, String region) {
        return new RenewalClient(ports.in(region), "session-" + region + "-", Consistency.LOCAL_QUORUM);
    }

    private RenewalClient(ClientPorts ports, String prefix, Consistency level) {
        this.prefix = prefix;
        this.level = level;
        this.ports = ports;
    }

    @Override
    public void begin() {
        ports.within(600, () -> {
            if (!isOver) {
                var _ = next().thenRun(this::begin);
            }
        });
    }

    private CompletableFuture<?> next() {
        if (sessions.isEmpty() || ports.random().nextInt(6) == 0) {
            return open().thenAccept(opened -> opened.ifPresent(sessions::add));
        }
        Session session = sessions.get(ports.random().nextInt(sessions.size()));
        return round(session, ports.random().nextInt(4), ports.random().nextInt(8) == 0)
                .thenCompose(done -> read(session, false));
    }

    private long soonMillis() {
        return ports.world().time().wallMillis() + 2_000 + ports.random().nextInt(30_000);
    }

    private CompletableFuture<Optional<Session>> open() {
        Key key = new Key(Key.RESERVED.concat(Bytes.utf8(prefix + requests)));
        long expiresMillis = level == Consistency.QUORUM
                ? soonMillis()
                : ports.world().time().wallMillis() + 2_000 + ports.random().nextInt(4_000);
        return write(
                        key,
                        new Mutation.Replace<>(
                                Optional.of(Bytes.utf8("s")),
                                Optional.empty(),
                                expiresMillis,
                                Mutation.Expected.ANYTHING))
                .thenApply(result -> promised(result).map(put -> new Session(key, put, expiresMillis)));
    }

    private CompletableFuture<?> round(Session session, int renewals, boolean deletes) {
        List<CompletableFuture<?>> calls = new ArrayList<>();
        List<Long> acknowledged = new ArrayList<>();
        for (int renewal = 0; renewal < renewals; renewal++) {
            long instant =
                    ports.random().nextInt(8) == 0 ? NEVER : soonMillis() + (level == Consistency.QUORUM ? 0 : 120_000);
            calls.add(write(session.key, new Mutation.Typed<>(Update.renewal(instant == NEVER ? 0 : instant)))
                    .thenAccept(result -> {
                        if (promised(result).isPresent()) {
                            acknowledged.add(instant);
                        } else if (!(result.orElse(null) instanceof Result.NotApplied<AppliedWrite>)) {
                            session.unknown.add(instant);
                        }
                    }));
        }
        if (deletes) {
            session.mayBeGone = true;
            calls.add(write(session.key, new Mutation.Replace<>(Optional.empty(), Optional.of(session.put.context())))
                    .thenAccept(result -> session.isDeleted |= promised(result).isPresent()));
        }
        return CompletableFuture.allOf(calls.toArray(CompletableFuture<?>[]::new))
                .thenRun(() -> {
                    noteRemoval(session);
                    if (!acknowledged.isEmpty()) {
                        session.acknowledged.clear();
                        session.acknowledged.addAll(acknowledged);
                    }
                });
    }

    private void noteRemoval(Session session) {
        long first = session.possible().first();
        session.mayBeGone |=
                ports.nodes().stream().anyMatch(node -> node.clock().highestWallMillis() - 5_000 > first);
    }

    private Optional<AppliedWrite> promised(Optional<Result<AppliedWrite>> result) {
        return result.orElse(null) instanceof Result.Done<AppliedWrite>(AppliedWrite applied)
                        && applied.acknowledgedBy().size() > ports.history().losses()
                ? Optional.of(applied)
                : Optional.empty();
    }

    private CompletableFuture<Optional<Result<AppliedWrite>>> write(Key key, Mutation<ContextToken> mutation) {
        String id = prefix + ++requests;
        CompletableFuture<Optional<Result<AppliedWrite>>> result = new CompletableFuture<>();
        ports.<Result<AppliedWrite>>call(
                "write " + id,
                TIMEOUT_NANOS,
                (node, deadlineNanos) ->
                        node.replication().write(new Operation.Write(key, mutation, level, id, deadlineNanos)),
                result::complete);
        return result;
    }

    private CompletableFuture<?> read(Session session, boolean isAtRest) {
        CompletableFuture<Boolean> end = new CompletableFuture<>();
        ports.call(
                "get of a session",
                TIMEOUT_NANOS,
                (node, deadlineNanos) -> node.replication()
                        .read(new Operation.Read(session.key, level, deadlineNanos))
                        .thenAccept(result -> {
                            // An answer that the client has given up can meet later renewals.
                            if (!end.isDone() && result instanceof Result.Done<PlainValues>(PlainValues answer)) {
                                check(session, answer.values(), node.clock().wallMillis(), isAtRest);
                            }
                        }),
                done -> end.complete(true));
        return end;
    }

    private void check(Session session, List<Leaf> shown, long wallMillis, boolean isAtRest) {
        noteRemoval(session);
        Dot written = session.put.dot().orElseThrow();
        if (shown.isEmpty()
                && !session.mayBeGone
                && wallMillis < session.possible().first()) {
            violated(session, "is missing at " + wallMillis);
        }
        for (Leaf leaf : shown) {
            boolean isCopy = !leaf.dot().equals(written);
            if (isCopy ? isAtRest : session.isDeleted) {
                violated(session, isCopy ? "was copied to " + leaf.dot() : "has outlived its delete");
            } else if (!session.possible().contains(leaf.expiresMillis() == 0 ? NEVER : leaf.expiresMillis())) {
                violated(session, "expires at " + leaf.expiresMillis());
            }
        }
    }

    private void violated(Session session, String what) {
        ports.violated(
                "RenewalsChangeOnlyTheExpiry",
                "A value has the expiry of its last renewal. A renewal makes no copy and undoes no delete.",
                session.key + ", renewed until " + session.possible() + ", " + what);
    }

    @Override
    public void end() {
        isOver = true;
    }

    @Override
    public CompletableFuture<?> finish(FinalState rest) {
        CompletableFuture<?> all = CompletableFuture.completedFuture(true);
        for (Session session : sessions) {
            all = all.thenCompose(before -> read(session, false));
        }
        return all.thenCompose(before -> open())
                .thenCompose(
                        opened -> opened.map(this::renewAndDelete).orElse(CompletableFuture.completedFuture(true)));
    }

    private CompletableFuture<Boolean> renewAndDelete(Session session) {
        return round(session, 3, false)
                .thenCompose(done -> read(session, true))
                .thenCompose(done -> round(session, 2, true))
                .thenCompose(done -> read(session, true))
                .thenApply(done -> true);
    }
}
