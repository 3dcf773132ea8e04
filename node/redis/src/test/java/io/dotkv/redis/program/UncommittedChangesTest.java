package io.dotkv.redis.program;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.Iterators;
import io.dotkv.commands.Command;
import io.dotkv.commands.EventClass;
import io.dotkv.commands.Executed;
import io.dotkv.commands.KeyEvent;
import io.dotkv.commands.Reply;
import io.dotkv.commands.verbs.Verbs;
import io.dotkv.kernel.Delta;
import io.dotkv.kernel.DotSet;
import io.dotkv.kernel.Key;
import io.dotkv.kernel.NodeId;
import io.dotkv.replication.api.StagedWrites;
import io.dotkv.storage.api.Execution;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class UncommittedChangesTest {
    private final UncommittedChanges uncommitted = new UncommittedChanges(true);

    private static Announcement.Change change(int number) {
        return new Announcement.Change(
                number % 2,
                Key.of("key:" + number % 100_003),
                number % 3 == 0,
                number % 5 == 0 ? List.of(KeyEvent.SET, KeyEvent.EXPIRE) : List.of(KeyEvent.DEL));
    }

    private void spill() {
        Key key = Key.of("first");
        uncommitted
                .staged()
                .add(new StagedWrites.Write(
                        Command.of(Verbs.DEL, key),
                        new NodeId("n1"),
                        Execution.staged(
                                Reply.OK,
                                Executed.Effect.CHANGED,
                                new Delta(key, List.of(), DotSet.EMPTY, List.of()),
                                "")));
        uncommitted.staged().spilled();
    }

    private void changed(Announcement.Change change) {
        uncommitted.changed(change.key(), change);
    }

    private Stream<Announcement> announced() {
        return ((ProgramEffect.Announce) Objects.requireNonNull(uncommitted.announce()))
                .announcements().stream()
                        .flatMap(each ->
                                each instanceof Announcement.Changes some ? some.all().stream() : Stream.of(each));
    }

    @Test
    void aProgramThatSpillsHasRoomForMillionsOfNotificationsAndKeepsThemInOrder() {
        spill();
        List<Announcement.Change> some = IntStream.range(0, 150_000)
                .mapToObj(UncommittedChangesTest::change)
                .toList();
        int count = 0;
        while (uncommitted.hasRoomForAnnouncements()) {
            changed(some.get(count++ % some.size()));
        }

        assertThat(count).isBetween(4_000_000, 4_200_000);
        assertThat(Iterators.elementsEqual(announced().iterator(), Iterators.limit(Iterators.cycle(some), count)))
                .isTrue();
    }

    @Test
    void messagesKeepTheirPlaceAmongPackedChangesAndSoDoChangesOfTooManyKinds() {
        List<Announcement> made = new ArrayList<>();
        spill();
        for (int at = 0; at < 10_000; at++) {
            Announcement.Change change = new Announcement.Change(
                    0, Key.of("k"), false, List.of(new KeyEvent(EventClass.GENERIC, "event" + at % 5_000)));
            changed(change);
            made.add(change);
            if (at % 700 == 0) {
                made.add(new Announcement.Message(CompletableFuture::new));
                uncommitted.holdBack(made.getLast(), 1);
            }
        }

        assertThat(announced().toList()).isEqualTo(made);
    }

    @Test
    void anUndoKeepsOnlyThePackedChangesThatAreCommitted() {
        spill();
        changed(change(1));
        changed(change(2));
        var _ = uncommitted.commit();
        uncommitted.committed(2);
        spill();
        changed(change(3));

        uncommitted.undo();

        assertThat(announced()).containsExactly(change(1), change(2));
    }
}
