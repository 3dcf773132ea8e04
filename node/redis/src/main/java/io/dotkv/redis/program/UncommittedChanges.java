package io.dotkv.redis.program;

import io.dotkv.commands.Command;
import io.dotkv.commands.Executed;
import io.dotkv.commands.Reply;
import io.dotkv.commands.verbs.Removal;
import io.dotkv.kernel.Key;
import io.dotkv.replication.api.CommitMode;
import io.dotkv.replication.api.StagedWrites;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The changes of a program that are not durable yet, and its announcements. An announcement is the notice of a change
 * for listeners and blocked clients, or a published message. It is sent only after the commit.
 *
 * <p>A <i>postponed removal</i> is a removal of elements, as by {@code LPOP}, whose reply a script has got, but which
 * is carried out after the script's other changes. So a fault cannot lose an element that the script moves between
 * keys.
 */
final class UncommittedChanges {

    private static final long MAX_HELD_BYTES = 1 << 20;

    /** The keys with staged changes other than postponed removals. */
    private final Set<Key> written = new HashSet<>();

    private final List<Planned> planned = new ArrayList<>();
    private List<Announcement> announcements = new ArrayList<>();
    private StagedWrites staged;
    private long heldBytes;
    private int copies = Integer.MAX_VALUE;

    /** A postponed removal, and the index of its announcement in {@link #announcements}. */
    private record Planned(int index, Key key, Removal removal) {}

    UncommittedChanges(CommitMode mode) {

        this.staged = new StagedWrites(mode);
    }

    CommitMode mode() {
        return staged.mode();
    }

    /** No change may be staged. */
    void changeTo(CommitMode other) {

        staged = new StagedWrites(other);
    }

    StagedWrites staged() {
        return staged;
    }

    boolean hasRoomForAnnouncements() {
        return heldBytes < (staged.isAtomic() ? StagedWrites.MAX_ATOMIC_BYTES : MAX_HELD_BYTES);
    }

    /**
     * Whether a change by one of these commands could survive a fault that loses the staged change of another key. That
     * is possible unless the staged changes are ordered, which they are if they are atomic or all at the cluster's only
     * shard.
     */
    boolean canBeOvertakenBy(List<Command> commands) {
        if (!staged.isOrdered()) {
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
            // For a staged change, copies() is 0: its number of confirming replicas comes with the commit.
            copies = executed.copies() == 0 ? copies : Math.min(copies, executed.copies());
            holdBack(command, executed, origin);
        }
    }

    void planned(Command command, Removal removal, @Nullable String origin) {
        planned.add(new Planned(announcements.size(), command.key(), removal));
        holdBack(command, removal.executed(), origin);
    }

    private void holdBack(Command command, Executed executed, @Nullable String origin) {
        holdBack(
                new Announcement.Change(command, executed, origin),
                command.sizeBytes() + Reply.weightBytes(executed.reply()));
    }

    /**
     * Takes out the staged changes, and returns the effect that commits them. Their announcements stay here. Null if
     * there are no changes.
     */
    @Nullable
    ProgramEffect commit(long instantMillis) {
        written.clear();
        if (staged.all().isEmpty()) {
            return null;
        }
        ProgramEffect commit = new ProgramEffect.Commit(staged, instantMillis);
        staged = new StagedWrites(mode());
        return commit;
    }

    void committed(int confirmedCopies) {
        copies = Math.min(copies, confirmedCopies);
    }

    /**
     * Takes out the announcements after the commit, and returns the effect that sends them. Null if there are none.
     *
     * @param givenUp the removals that were not carried out; their announcements are dropped
     */
    @Nullable
    ProgramEffect announce(PostponedRemovals givenUp) {
        for (Planned each : planned.reversed()) {
            if (givenUp.has(each.key, each.removal)) {
                announcements.remove(each.index);
            }
        }
        ProgramEffect announce = announcements.isEmpty() ? null : new ProgramEffect.Announce(announcements, copies);
        planned.clear();
        announcements = new ArrayList<>();
        heldBytes = 0;
        copies = Integer.MAX_VALUE;
        return announce;
    }
}
