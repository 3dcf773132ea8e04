package io.dotkv.storage.race;

import static io.dotkv.storage.race.RacedStorage.FAR_KEY;
import static io.dotkv.storage.race.RacedStorage.KEY;
import static io.dotkv.storage.race.RacedStorage.command;
import static org.assertj.core.api.Assertions.assertThat;

import io.dotkv.commands.LatchRequest;
import io.dotkv.commands.Reply;
import io.dotkv.commands.verbs.PendingPop;
import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.Delta;
import io.dotkv.kernel.Key;
import io.dotkv.kernel.collections.PopRow;
import io.dotkv.storage.api.Execution;
import io.dotkv.storage.api.HomeCall;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Test;

/** A program is committed or undone as a whole, and all who wait for it go on, whichever thread ends it. */
class StagedProgramsLincheckTest {
    private static final LatchRequest RELEASE = new LatchRequest(LatchRequest.Action.RELEASE, KEY);
    private static final LatchRequest RELEASE_FAR = new LatchRequest(LatchRequest.Action.RELEASE, FAR_KEY);
    private static final Reply FIRST = Reply.of(Bytes.utf8("first"));

    /** A coordinator that has given up a call releases its keys, although the shard may still run that call. */
    @Test
    void aProgramThatIsUndoneDuringItsSecondWriteLeavesNothing() {
        RacedStorage.explore(40, storage -> {
            storage.await(storage.sendInProgram(command("set", KEY, "first")));
            var _ = storage.sendInProgram(command("set", KEY, "second"));
            Runnable release = () -> {
                var _ = storage.sendInProgram(RELEASE);
            };
            return new Race(List.of(storage.shards.getFirst()::work, release), () -> {
                ManualDriver.workAll(storage.shards);
                storage.await(storage.sendInProgram(RELEASE));
                assertThat(valueOf(storage, KEY)).isEqualTo(Reply.NIL);
            });
        });
    }

    @Test
    void aCommitOnTwoShardsThatMeetsAReleaseTellsWhatStays() {
        RacedStorage.explore(40, storage -> {
            Delta first = writeOnBothShards(storage);
            var commit = storage.commit(first, false);
            storage.shards.getFirst().work();
            Runnable release = () -> {
                var _ = storage.sendInProgram(RELEASE, RELEASE_FAR);
            };
            return new Race(List.of(storage.shards.getLast()::work, release), () -> {
                Reply expected = storage.await(commit) instanceof HomeCall.Verdict.Committed ? FIRST : Reply.NIL;
                assertThat(List.of(valueOf(storage, KEY), valueOf(storage, FAR_KEY)))
                        .containsOnly(expected);
            });
        });
    }

    @Test
    void theNoticeOfASecondReplicaFindsAProgramThatBeginsAtAPendingPop() {
        RacedStorage storage = new RacedStorage();
        Bytes token = Bytes.wrap(new byte[PopRow.TOKEN_BYTES]);
        storage.await(storage.send(command("rpush", KEY, "job"), PendingPop.take(token, command("lpop", KEY, "1"))));
        Delta first = Objects.requireNonNull(storage.await(storage.sendInProgram(command("del", KEY)))
                .getFirst()
                .delta());
        assertThat(first.key()).isEqualTo(new PopRow(token, KEY).key());
        storage.await(storage.sendInProgram(command("set", KEY, "first")));
        storage.await(storage.commit(first, true));
        storage.await(storage.sendInProgram(RELEASE));

        storage.await(storage.replicated(first));

        assertThat(storage.replyTo(storage.send(command("getset", KEY, "later"))))
                .isEqualTo(FIRST);
    }

    @Test
    void aWriteThatWaitsForASecondReplicaIsWokenByItsNotice() {
        RacedStorage.explore(40, storage -> {
            Delta first = writeOnBothShards(storage);
            storage.await(storage.commit(first, true));
            storage.await(storage.sendInProgram(RELEASE, RELEASE_FAR));
            var write = storage.send(command("getset", KEY, "later"));
            Runnable notify = () -> {
                var _ = storage.replicated(first);
            };
            return new Race(
                    List.of(storage.shards.getFirst()::work, notify),
                    () -> assertThat(storage.replyTo(write)).isEqualTo(FIRST));
        });
    }

    @Test
    void aWriteThatWaitsForALatchIsWokenByItsRelease() {
        RacedStorage.explore(40, storage -> {
            storage.await(storage.sendInProgram(command("get", KEY)));
            var write = storage.send(command("set", KEY, "later"));
            Runnable release = () -> {
                var _ = storage.sendInProgram(RELEASE);
            };
            return new Race(
                    List.of(storage.shards.getFirst()::work, release),
                    () -> assertThat(storage.replyTo(write)).isEqualTo(Reply.OK));
        });
    }

    /** Returns the first write. */
    private static Delta writeOnBothShards(RacedStorage storage) {
        List<Execution> writes =
                storage.await(storage.sendInProgram(command("set", KEY, "first"), command("set", FAR_KEY, "first")));
        assertThat(writes).hasSize(2);
        return Objects.requireNonNull(writes.getFirst().delta());
    }

    private static Reply valueOf(RacedStorage storage, Key key) {
        return storage.replyTo(storage.send(command("get", key)));
    }
}
