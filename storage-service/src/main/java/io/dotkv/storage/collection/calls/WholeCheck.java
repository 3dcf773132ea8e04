package io.dotkv.storage.collection.calls;

import io.dotkv.commands.Command;
import io.dotkv.commands.KeyRequest;
import io.dotkv.kernel.Key;
import io.dotkv.kernel.Row;
import io.dotkv.kernel.types.LargeCollections;
import io.dotkv.storage.api.Requests;
import io.dotkv.storage.assigned.StorageState;
import io.dotkv.storage.collection.CommandRunner;
import io.dotkv.storage.commit.TentativeBatch;
import io.dotkv.storage.hold.Blocker;
import io.dotkv.storage.hold.Holders;
import io.dotkv.storage.hold.Holds;
import io.dotkv.storage.program.StagedPrograms;
import io.dotkv.storage.replica.store.DueLeaves;
import io.dotkv.storage.replica.store.NotServedException;
import io.dotkv.storage.shard.Shard;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Finds out, before the first command of a {@linkplain Requests.Execute.Option#WHOLE whole call} runs, whether all of
 * them can. A batch cannot undo single commands, so a write must not be refused after another has run. On the thread of
 * the call's shards.
 */
final class WholeCheck {

    sealed interface Verdict {}

    /** @param nowMillis the wall time at which all commands take place */
    record Runs(long nowMillis) implements Verdict {}

    record Waits(Blocker blocker) implements Verdict {}

    record Declined() implements Verdict {}

    /** The batch has no memory for the writes yet. No row has been read, since the sender asks again and again. */
    record LacksRoom() implements Verdict {}

    private WholeCheck() {}

    /** @param batch null unless the call is batched */
    static Verdict of(
            Requests.Execute request,
            StorageState state,
            Collection<Shard> shards,
            StagedPrograms programs,
            @Nullable TentativeBatch batch) {
        List<StorageState.Found> places = new ArrayList<>(request.requests().size());
        Holders holders = programs.holders();
        long nowMillis = 0;
        for (KeyRequest each : request.requests()) {
            if (!(each instanceof Command command)
                    || !(CommandTask.find(state, request, each.key()) instanceof StorageState.Found found)
                    || !shards.contains(found.shard())
                    || CommandTask.refusalAt(found, request) != null
                    || (batch != null && command.writes() && !batch.mayWriteAt(found.replica()))) {
                return new Declined();
            }
            Holds holds = found.replica().holds();
            Blocker blocker = batch == null
                    ? holders.enter(holds, command, 0, false, 0)
                    : holders.enter(holds, command, 0, batch.program(), 0);
            if (blocker != null) {
                return new Waits(blocker);
            }
            places.add(found);
            nowMillis = Math.max(nowMillis, CommandSteps.commandMillis(found));
        }
        if (batch != null && request.requests().getFirst().writes() && !programs.hasRoomFor(batch.program())) {
            return new LacksRoom();
        }
        for (int at = 0; at < places.size(); at++) {
            KeyRequest command = request.requests().get(at);
            if (command.writes() && !isPlain(places.get(at), command.key(), request, nowMillis)) {
                return new Declined();
            }
        }
        return new Runs(nowMillis);
    }

    /** Whether nothing in the row of a key can make the replica refuse a write that replaces it. */
    private static boolean isPlain(StorageState.Found found, Key key, Requests.Execute request, long nowMillis) {
        try {
            Row row = found.replica().commands().row(key);
            return row.leaves().size() <= CommandRunner.SMALL_LEAVES
                    && !LargeCollections.hasHead(row)
                    && !(request.mode().has(Requests.Execute.Option.MAY_LACK_EXPIRY)
                            && !new DueLeaves(row).endedAt(nowMillis).isEmpty());
        } catch (NotServedException e) {
            return false;
        }
    }
}
