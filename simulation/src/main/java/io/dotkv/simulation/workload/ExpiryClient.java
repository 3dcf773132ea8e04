package io.dotkv.simulation.workload;

import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.Key;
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
import java.util.concurrent.CompletableFuture;

/**
 * A client that puts keys with a time to live and reads them, at QUORUM, beside those that renew them. They are
 * reserved keys, which scans skip.
 */
public final class ExpiryClient implements CheckedClients {
    private final ClientPorts ports;
    private final List<RenewalClient> renewals = new ArrayList<>();
    private final List<Written> written = new ArrayList<>();
    private int count;
    private boolean isOver;

    private record Written(Key key, long expiresMillis) {}

    public ExpiryClient(ClientPorts ports) {
        this.ports = ports;
        renewals.add(new RenewalClient(ports));
        ports.place().local().forEach(region -> renewals.add(RenewalClient.in(ports, region)));
    }

    @Override
    public void begin() {
        next();
        renewals.forEach(RenewalClient::begin);
    }

    private void next() {
        ports.within(400, () -> {
            if (!isOver && (written.isEmpty() || ports.random().nextInt(4) == 0)) {
                put();
            } else if (!written.isEmpty()) {
                get(written.get(ports.random().nextInt(written.size())));
            }
        });
    }

    private void put() {
        String id = "expiring-" + ++count;
        Written put = new Written(
                new Key(Key.RESERVED.concat(Bytes.utf8(id))),
                ports.world().time().wallMillis() + ports.random().nextInt(30_000));
        Mutation<ContextToken> mutation = new Mutation.Replace<>(
                Optional.of(Bytes.utf8(id)), Optional.empty(), put.expiresMillis, Mutation.Expected.ANYTHING);
        ports.<Result<AppliedWrite>>call(
                "put " + id,
                2_000 * ClientPorts.MILLI,
                (node, deadlineNanos) -> node.replication()
                        .write(new Operation.Write(put.key, mutation, Consistency.QUORUM, id, deadlineNanos)),
                result -> {
                    if (result.orElse(null) instanceof Result.Done<AppliedWrite>(AppliedWrite applied)
                            && applied.acknowledgedBy().size() > ports.history().losses()) {
                        written.add(put);
                    }
                    next();
                });
    }

    private void get(Written put) {
        ports.call(
                "get of an expiring key",
                2_000 * ClientPorts.MILLI,
                (node, deadlineNanos) -> node.replication()
                        .read(new Operation.Read(put.key, Consistency.QUORUM, deadlineNanos))
                        .thenAccept(result -> {
                            if (result instanceof Result.Done<PlainValues>(PlainValues answer)) {
                                check(
                                        put,
                                        !answer.values().isEmpty(),
                                        node.clock().wallMillis());
                            }
                        }),
                done -> next());
    }

    private void check(Written put, boolean isShown, long wallMillis) {
        boolean isExpired = wallMillis >= put.expiresMillis;
        boolean mayBeRemoved =
                ports.nodes().stream().anyMatch(node -> node.clock().highestWallMillis() > put.expiresMillis + 5_000);
        if (isShown ? isExpired : !isExpired && !mayBeRemoved) {
            ports.violated(
                    "ValuesExpireOnTime",
                    "A value is read until it expires, and never afterwards.",
                    put + (isShown ? " is shown at " : " is missing at ") + wallMillis);
        }
    }

    @Override
    public void end() {
        isOver = true;
        renewals.forEach(RenewalClient::end);
    }

    @Override
    public CompletableFuture<?> finish(FinalState rest) {
        return CommandRounds.all(renewals.stream().map(each -> each.finish(rest)));
    }
}
