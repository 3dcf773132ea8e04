package io.dotkv.storage.replica.store;

import io.dotkv.storage.api.engine.RebuildKeys;
import io.dotkv.storage.api.engine.View;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/** Whether a replica votes, and if not, why it may lack acknowledged writes. Stored in the engine. */
public final class VoteMark {
    /** The value of the mark of a partition that was left out when damaged files were copied. */
    private static final byte[] LEFT_OUT = RebuildKeys.leftOut();

    /** The value of the mark of a replica that began empty. */
    private static final byte[] FETCHED = {2};

    private final byte @Nullable [] found;
    private final boolean fresh;

    private VoteMark(byte @Nullable [] found, boolean fresh) {
        this.found = found;
        this.fresh = fresh;
    }

    /** @param fresh whether the engine had no replica */
    public static VoteMark read(View view, EngineKeys keys, boolean fresh) {
        return new VoteMark(view.get(keys.catchingUp()), fresh);
    }

    /** Whether the engine has the mark. */
    public boolean isPresent() {
        return found != null;
    }

    /** Whether the replica was left out when damaged files were copied: nobody's word makes it whole. */
    public boolean isLeftOut() {
        return Arrays.equals(found, LEFT_OUT);
    }

    /** Whether the journal of the replica was found damaged or missing at this start. */
    public boolean hasLostJournal() {
        return Arrays.equals(found, RebuildKeys.lostJournal());
    }

    /** Whether nothing is known to be missing, but a loss of power may hide damage to the last synced writes. */
    public boolean hasLostPower() {
        return Arrays.equals(found, RebuildKeys.lostPower());
    }

    /** The mark when the replica may lack writes for another reason than a loss of power. */
    public VoteMark withLoss() {
        return hasLostPower() ? new VoteMark(new byte[0], fresh) : this;
    }

    /** Whether the replica began empty and has not caught up since: all that it has was fetched from others. */
    public boolean isFetched() {
        return fresh || isLeftOut() || Arrays.equals(found, FETCHED);
    }

    /** The mark to write while the replica does not vote. */
    public byte[] bytes() {
        if (hasLostPower()) {
            return RebuildKeys.lostPower();
        }
        return isLeftOut() ? LEFT_OUT.clone() : isFetched() ? FETCHED.clone() : new byte[0];
    }
}
