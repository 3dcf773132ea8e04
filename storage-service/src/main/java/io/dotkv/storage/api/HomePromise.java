package io.dotkv.storage.api;

import java.util.List;

/**
 * What a replica has promised about the home of its partition.
 *
 * @param epochs the promised epoch, and then the latest ones that it has {@linkplain EpochRequest.Action#INHERIT
 *     inherited}. The list is empty after a start, because promises are only in memory
 * @param resigned the last epoch that this replica has given up as the home
 * @param isLeased whether the replica refuses a {@link EpochRequest.Action#PROMISE} at present
 */
public record HomePromise(Standing standing, List<HomeEpoch> epochs, HomeEpoch resigned, boolean isLeased) {

    public static final int MAX_EPOCHS = 8;
    public static final HomePromise UNKNOWN = new HomePromise(Standing.UNKNOWN, List.of(), HomeEpoch.NONE, true);
    public static final HomePromise ABSENT = new HomePromise(Standing.ABSENT, List.of(), HomeEpoch.NONE, true);

    /** The order of the constants is a part of the wire format. */
    public enum Standing {
        /** The replica is alive, but has not answered yet, or knows a newer placement than the caller. */
        UNKNOWN,
        /** The replica does not exist, or does not respond. */
        ABSENT,
        /** The replica makes promises, but cannot be the home, because it has no boot or does not vote. */
        CATCHING_UP,
        READY
    }

    public HomeEpoch promised() {
        return epochs.isEmpty() ? HomeEpoch.NONE : epochs.getFirst();
    }

    public boolean isReady() {
        return standing == Standing.READY;
    }

    public boolean isPresent() {
        return isReady() || standing == Standing.CATCHING_UP;
    }
}
