package io.dotkv.redis.program;

import io.dotkv.commands.Command;
import io.dotkv.kernel.Key;
import io.dotkv.kernel.collections.Range;
import io.dotkv.replication.api.StagedWrites;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.SequencedSet;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The changes of a program that are not durable yet, and its announcements. An announcement is the notice of a change
 * for listeners and blocked clients, or a published message. It is sent only after the commit.
 */
final class UncommittedChanges {

    private static final int CHANGE_BYTES = 64;

    /** The keys with staged changes other than postponed removals. */
    private final SequencedSet<Key> written = new LinkedHashSet<>();

    /** The announcements of the changes that were made, of which the first {@link #committedChanges} are durable. */
    private final List<Announcement> changes = new ArrayList<>();

    /** The keys whose waiters are woken by an announcement that has stood for further ones. */
    private final Set<Key> woken = new HashSet<>();

    private int committedChanges;
    private @Nullable PackedChanges packed;

    /** The range of the last announcement, if the next change may join it. */
    private PackedChanges.@Nullable Range openRange;

    private List<Announcement> announcements = new ArrayList<>();
    private StagedWrites staged;
    private long heldBytes;

    /** Those of the held bytes that a spill makes up for, because they grow only with the keys and the first writes. */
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
        openRange = null;
        heldBytes += sizeBytes;
    }

    /**
     * Notes a change of a key. A program that has spilled can make very many of them. So it packs those that have
     * notifications, and of the others it keeps one for the waiters of each key.
     */
    void changed(Key key, Announcement.Change change) {
        written.add(key);
        long sizeBytes = (long) CHANGE_BYTES + key.bytes().length();
        if (!staged.hasSpilled()) {
            keep(change, sizeBytes);
            changeBytes += sizeBytes;
        } else if (change.events().isEmpty()) {
            if (change.wakesWaiters() && woken.add(key)) {
                keep(change, 0);
            }
        } else if (!pack(change)) {
            keep(change, sizeBytes);
        }
    }

    private boolean pack(Announcement.Change change) {
        PackedChanges all = Objects.requireNonNullElseGet(packed, PackedChanges::new);
        packed = all;
        if (!all.add(change)) {
            return false;
        }
        heldBytes += Integer.BYTES;
        if (openRange == null) {
            PackedChanges.Range range = all.new Range();
            keep(new Announcement.Changes(range), CHANGE_BYTES);
            openRange = range;
        } else {
            openRange.extend();
        }
        return true;
    }

    private void keep(Announcement change, long sizeBytes) {
        holdBack(change, sizeBytes);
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
        openRange = null;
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
        packed = null;
        openRange = null;
        committedChanges = 0;
        heldBytes = 0;
        changeBytes = 0;
        copies = Integer.MAX_VALUE;
        return announce;
    }
}
