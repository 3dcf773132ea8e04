package io.dotkv.storage.race;

import static io.dotkv.storage.race.RacedStorage.KEY;
import static io.dotkv.storage.race.RacedStorage.NEIGHBOUR;
import static io.dotkv.storage.race.RacedStorage.command;
import static org.assertj.core.api.Assertions.assertThat;

import io.dotkv.commands.Command;
import io.dotkv.commands.LatchRequest;
import io.dotkv.commands.Reply;
import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.Row;
import io.dotkv.storage.api.Execution;
import io.dotkv.storage.api.Outcome;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Commands and repairs read rows without a lock, on the thread of their caller. They never see a state that a holder of
 * the key hides. A write of a neighbour makes the engine show the changes of an open program.
 */
class ReadersLincheckTest {
    private static final Command GET = command("get", KEY);
    private static final Command SET_OLD = command("set", KEY, "old");
    private static final Command SET_UNDONE = command("set", KEY, "undone");
    private static final Command SET_NEIGHBOUR = command("set", NEIGHBOUR, "value");
    private static final LatchRequest RELEASE = new LatchRequest(LatchRequest.Action.RELEASE, KEY);
    private static final Reply OLD = Reply.of(Bytes.utf8("old"));

    @Test
    void aCommandDoesNotSeeAProgramThatBeginsDuringItsRead() {
        RacedStorage.explore(30, storage -> {
            storage.await(storage.send(SET_OLD));
            List<CompletionStage<Outcome<List<Execution>>>> reads = new ArrayList<>();
            return new Race(List.of(() -> reads.add(storage.send(GET)), () -> writeAndShow(storage)), () -> {
                storage.await(storage.sendInProgram(RELEASE));
                assertThat(storage.replyTo(reads.getFirst())).isEqualTo(OLD);
            });
        });
    }

    @Test
    void aRepairDoesNotSeeAProgramThatIsUndoneDuringItsRead() {
        RacedStorage.explore(30, storage -> {
            storage.await(storage.send(SET_OLD));
            Row before = storage.await(storage.export(KEY));
            writeAndShow(storage);
            List<CompletionStage<Outcome<Row>>> reads = new ArrayList<>();
            Runnable undo = () -> storage.atOnce(() -> storage.sendInProgram(RELEASE));
            return new Race(
                    List.of(() -> reads.add(storage.export(KEY)), undo),
                    () -> assertThat(storage.await(reads.getFirst()).leaves()).isEqualTo(before.leaves()));
        });
    }

    private static void writeAndShow(RacedStorage storage) {
        storage.atOnce(() -> {
            storage.await(storage.sendInProgram(SET_UNDONE));
            return storage.send(SET_NEIGHBOUR);
        });
    }

    /** A coordinator that has given up a call releases its keys, although the shard may still run that call. */
    @Test
    @Tag("soak")
    void aCommandDoesNotSeeAProgramWhoseLatchWasReleasedDuringItsWrite() {
        RacedStorage.explore(300, storage -> {
            storage.await(storage.send(SET_OLD));
            var _ = storage.sendInProgram(SET_UNDONE);
            var _ = storage.send(SET_NEIGHBOUR);
            List<CompletionStage<Outcome<List<Execution>>>> reads = new ArrayList<>();
            Runnable releaseAndRead = () -> {
                var _ = storage.sendInProgram(RELEASE);
                reads.add(storage.send(GET));
            };
            return new Race(List.of(storage.shards.getFirst()::work, releaseAndRead), () -> {
                storage.await(storage.sendInProgram(RELEASE));
                assertThat(storage.replyTo(reads.getFirst())).isEqualTo(OLD);
            });
        });
    }
}
