package io.dotkv.redis.program;

import io.dotkv.commands.Command;
import io.dotkv.commands.Executed;
import io.dotkv.commands.verbs.Removal;
import io.dotkv.kernel.Key;
import io.dotkv.replication.api.StagedWrites;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.SequencedSet;
import org.jspecify.annotations.Nullable;

/**
 * The changes of a program that are not durable yet, and its announcements. An announcement is the notice of a change
 * for listeners and blocked clients, or a published message. It is sent only after the commit.
 */
final class UncommittedChanges {

    /** The keys with staged changes other than postponed removals. */
    private final SequencedSet<Key> written = new LinkedHashSet<>();

    /** The announcements of the changes that were made, of which the first {@link #committedChanges} are durable. */
    private final List<Announcement> changes = new ArrayList<>();

    private int committedChanges;
    private List<Announcement> announcements = new ArrayList<>();
    private StagedWrites staged;
    private long heldBytes;
    private int copies = Integer.MAX_VALUE;

    UncommittedChanges(boolean isAtomic) {
        this.staged = new StagedWrites(isAtomic);
    }

    /** Lets the program have several parts from now on. No change may be staged. */
    void allowParts() {
        staged = new StagedWrites(false);
    }

    List<Key> writtenKeys() {
        return List.copyOf(written);
    }

    StagedWrites staged() {
        return staged;
    }

    boolean hasRoomForAnnouncements() {
        return heldBytes < StagedWrites.MAX_ATOMIC_BYTES;
    }

    /**
     * Whether a change by one of these commands could survive a fault that loses the staged change of another key. That
     * is possible if the program can have several parts.
     */
    boolean canBeOvertakenBy(List<Command> commands) {
        if (!staged.isAtomic()) {
            for (Command command : commands) {
                if (written.size() > (written.contains(command.key()) ? 1 : 0)) {
                    return true;
                }
            }
        }
        return false;
    }

    void holdBack(Announcement announcement, long sizeBytes) {
        announcements.add(announcement);
        heldBytes += sizeBytes;
    }

    void executed(Command command, Executed executed, @Nullable String origin) {
        if (executed.effect() != Executed.Effect.NONE) {
            written.add(command.key());
            holdBack(command, executed, origin);
            changes.add(announcements.getLast());
        }
    }

    void planned(Command command, Removal removal, @Nullable String origin) {
        holdBack(command, removal.executed(), origin);
    }

    private void holdBack(Command command, Executed executed, @Nullable String origin) {
        holdBack(new Announcement.Change(command, executed, origin), command.sizeBytes() + executed.weightBytes());
    }

    /**
     * Takes out the staged changes, and returns the effect that commits them. Their announcements stay here. Null if
     * there are no changes.
     */
    @Nullable
    ProgramEffect commit() {
        written.clear();
        if (staged.isEmpty()) {
            return null;
        }
        ProgramEffect commit = new ProgramEffect.Commit(staged);
        staged = new StagedWrites(staged.isAtomic());
        return commit;
    }

    void committed(int confirmedCopies) {
        committedChanges = changes.size();
        copies = Math.min(copies, confirmedCopies);
    }

    /** Keeps only the announcements of committed changes, because the others are undone. */
    void undo() {
        announcements = new ArrayList<>(changes.subList(0, committedChanges));
    }

    /**
     * Takes out the announcements after the commit, and returns the effect that sends them. Null if there are none.
     */
    @Nullable
    ProgramEffect announce() {
        ProgramEffect announce = announcements.isEmpty() ? null : new ProgramEffect.Announce(announcements, copies);

        announcements = new ArrayList<>();
        changes.clear();
        committedChanges = 0;
        heldBytes = 0;
        copies = Integer.MAX_VALUE;
        return announce;
    }
}
