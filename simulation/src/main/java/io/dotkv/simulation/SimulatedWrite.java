package io.dotkv.simulation;

import io.dotkv.kernel.Dot;
import io.dotkv.kernel.Key;
import io.dotkv.replication.api.AppliedWrite;
import io.dotkv.replication.api.Consistency;
import io.dotkv.replication.api.ContextToken;
import io.dotkv.replication.api.Operation;
import io.dotkv.replication.api.Result;
import io.dotkv.simulation.history.ClientWrite;
import io.dotkv.simulation.history.TraceText;
import io.dotkv.storage.api.Mutation;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** One write of a client with all its attempts, each through any node with the same request id. */
final class SimulatedWrite {
    private static final int MOST_TRIES = 4;
    private static final int MOST_TRIES_OF_UPDATE = 8;

    /** Of so many answers one is lost on its way, so that confirmed writes are retried too. */
    private static final int ANSWERS_PER_LOSS = 25;

    private final SimulatedClient client;
    private final String id;
    private final Key key;
    private final Mutation<ContextToken> body;
    private final Consistency level;
    private int tries;
    private boolean surelyNotApplied = true;

    SimulatedWrite(SimulatedClient client, String id, Key key, Mutation<ContextToken> body, Consistency level) {
        this.client = client;
        this.id = id;
        this.key = key;
        this.body = body;
        this.level = level;
    }

    void attempt() {
        tries++;
        if (tries > 1) {
            client.world().retries().made(id);
        }

        boolean isMarked = tries > 1 && client.marksRetries();
        String what = TraceText.of(key, body) + " at " + level + (isMarked ? " again as " : " as ") + id;
        client.call(
                        what,
                        client.timeoutNanos(),
                        (node, deadlineNanos) -> node.write(
                                new Operation.Write(key, body, level, id, deadlineNanos, isSloppy(), isMarked)))
                .whenComplete(this::ended);
    }

    private void ended(@Nullable Result<AppliedWrite> result, @Nullable Throwable failure) {
        switch (client.random().nextInt(ANSWERS_PER_LOSS) == 0 ? null : result) {
            case Result.Done<AppliedWrite>(AppliedWrite applied) -> {
                client.wrote(key, applied.context(), applied.dot());
                // What others keep for a replica counts for the level, and is no promise for reads.
                int required = client.required(level) - applied.fallbacks().size();
                finish(ClientWrite.Ending.APPLIED, Optional.of(applied), Math.max(1, required));
            }
            case Result.NotApplied<AppliedWrite> notApplied -> again();
            case Result.Unknown<AppliedWrite> unknown -> {
                surelyNotApplied = false;
                again();
            }
            case null -> {
                surelyNotApplied = false;
                again();
            }
        }
    }

    private void again() {
        if (!client.isOver() && isTriedAgain()) {
            client.endpoint().in(client.random().nextInt(500) * World.MILLI, this::attempt);
        } else {
            finish(
                    surelyNotApplied ? ClientWrite.Ending.NOT_APPLIED : ClientWrite.Ending.UNKNOWN,
                    Optional.empty(),
                    client.required(level));
        }
    }

    /** An update is given up late, so that most of those that were tried again are acknowledged in the end. */
    private boolean isTriedAgain() {
        return body instanceof Mutation.Typed
                ? tries < MOST_TRIES_OF_UPDATE
                : tries < MOST_TRIES && client.random().nextInt(3) > 0;
    }

    /** One in three; not drawn, so that a seed keeps its meaning. */
    private boolean isSloppy() {
        return Math.floorMod(id.hashCode(), 3) == 0;
    }

    private void finish(ClientWrite.Ending ending, Optional<AppliedWrite> applied, int required) {
        World world = client.world();
        LevelPromises promises = world.promises();
        Optional<Dot> dot = applied.flatMap(AppliedWrite::dot);
        world.trace()
                .event(
                        client.name(),
                        "write " + id + " ends " + ending + " "
                                + dot.map(Dot::toString).orElse(""));
        world.wrote(new ClientWrite(
                id,
                key,
                body,
                required,
                applied.map(write -> promises.copies(level, write)).orElse(required),
                applied.map(AppliedWrite::acknowledgedBy).orElse(List.of()),
                applied.map(write -> promises.seenIn(level, client.region(), write))
                        .orElse(List.of()),
                world.time().monotonicNanos(),
                ending,
                dot));
        client.think();
    }
}
