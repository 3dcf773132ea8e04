package io.dotkv.cluster.api;

import io.dotkv.cluster.api.state.AcceptorId;

/** What a starting member and a keeper of its {@link io.dotkv.cluster.api.state.BootReserve} tell each other. */
public final class BootGrants {
    private BootGrants() {}

    /**
     * A boot number with the process that it was given to.
     *
     * @param boot 0 for none
     * @param life 64 random bits of the storage process
     */
    public record Grant(int boot, long life) {
        public static final Grant NONE = new Grant(0, 0);

        public Grant {
            if (boot < 0) {
                throw new IllegalArgumentException("no node has ever had a boot " + Integer.toUnsignedString(boot));
            }
        }
    }

    /**
     * Asks a keeper for a number of a reserve.
     *
     * @param member who starts
     * @param keeper who is asked
     * @param agreed the version of the agreed state that the member knows
     */
    public record Request(String clusterId, AcceptorId member, AcceptorId keeper, Grant wanted, long agreed) {}

    /**
     * What a keeper has stored for the member, durably. The number was given if {@code last} is the wanted grant.
     *
     * @param last its highest grant; none if the keeper gives no numbers of that reserve
     * @param former its highest grant to another process than that of {@code last}
     * @param agreed the version of the agreed state that the keeper knows
     */
    public record Answer(Grant last, Grant former, long agreed) {}
}
