package io.dotkv.redis.program;

import io.dotkv.commands.Command;
import io.dotkv.kernel.Key;
import io.dotkv.replication.api.StagedWrites;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.SequencedSet;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The changes of a program that are not durable yet, and its announcements. An announcement is the notice of a change
 * for listeners and blocked clients, or a published message. It is sent only after the commit.
 */
final class UncommittedChanges {

    /** A program that goes on spilling drops the keyspace notifications beyond this memory. */
    private static final long NOTIFICATION_BYTES = StagedWrites.MAX_ATOMIC_BYTES / 4 * 3;

    private static final int CHANGE_BYTES = 64;

    /** The keys with staged changes other than postponed removals. */
    private final SequencedSet<Key> written = new LinkedHashSet<>();

    /** The announcements of the changes that were made, of which the first {@link #committedChanges} are durable. */
    private final List<Announcement> changes = new ArrayList<>();

    /** The keys whose waiters are woken by an announcement that has stood for further ones. */
    private final Set<Key> woken = new HashSet<>();

    private int committedChanges;
    private List<Announcement> announcements = new ArrayList<>();
    private StagedWrites staged;
    private long heldBytes;

    /** Those of the held bytes that are for changes. */
    private long changeBytes;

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
        return heldBytes - (staged.hasSpilled() ? changeBytes : 0) < StagedWrites.MAX_ATOMIC_BYTES;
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

    /**
     * Notes a change of a key. A program that has spilled can make any number of them, so it keeps one announcement
     * for the waiters of each key, and as many notifications as there is room for.
     */
    void changed(Key key, Announcement.Change change) {
        written.add(key);
        if (staged.hasSpilled() && (change.events().isEmpty() || changeBytes >= NOTIFICATION_BYTES)) {
            if (change.wakesWaiters() && woken.add(key)) {
                keep(new Announcement.Change(change.database(), change.key(), true, List.of()), 0);
            }
        } else if (staged.hasSpilled() && !changes.isEmpty() && change.equals(changes.getLast())) {
            keep(changes.getLast(), Long.BYTES);
        } else {
            keep(change, CHANGE_BYTES + key.bytes().length());
        }
    }

    private void keep(Announcement change, long sizeBytes) {
        holdBack(change, sizeBytes);
        changeBytes += sizeBytes;
        changes.add(change);
    }

    /** Notes a removal that is postponed. */
    void planned(Announcement.Change change) {
        holdBack(change, CHANGE_BYTES + change.key().bytes().length());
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
        woken.clear();
        committedChanges = 0;
        heldBytes = 0;
        changeBytes = 0;
        copies = Integer.MAX_VALUE;
        return announce;
    }
}
