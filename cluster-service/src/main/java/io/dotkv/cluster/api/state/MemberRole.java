package io.dotkv.cluster.api.state;

import io.dotkv.cluster.api.layout.LayoutMember;
import io.dotkv.kernel.NodeId;
import java.util.regex.Pattern;

/**
 * What a member is to hold of the data.
 *
 * @param zone what fails together with it, such as a rack or a data centre; members of one zone have equal text
 * @param capacity its share of the data in proportion to those of the others, from 1; 0 for a member that holds nothing
 * @param leaving whether its partitions move to others, so that it can leave the cluster
 */
public record MemberRole(String zone, int capacity, boolean leaving) {
    /** The most characters of the name of a zone. */
    public static final int MAX_ZONE_LENGTH = 100;

    private static final Pattern ZONE_FORM = Pattern.compile("[A-Za-z0-9._-]{0," + MAX_ZONE_LENGTH + "}");

    /** A member like any other. */
    public static final MemberRole USUAL = new MemberRole("", 1, false);

    public MemberRole {
        if (!ZONE_FORM.matcher(zone).matches()) {
            throw new IllegalArgumentException("the name of a zone has at most " + MAX_ZONE_LENGTH
                    + " letters, digits, dots, hyphens and underscores: \"" + zone + "\"");
        }
        if (capacity < 0 || capacity > NodeId.MAX_CAPACITY) {
            throw new IllegalArgumentException("a capacity is 0 to " + NodeId.MAX_CAPACITY + ", not " + capacity);
        }
    }

    /** The same for a member that leaves, or does not any more. */
    public MemberRole leaving(boolean isLeaving) {
        return isLeaving == leaving ? this : new MemberRole(zone, capacity, isLeaving);
    }

    /** Whether partitions can move to it. */
    public boolean canHold() {
        return capacity > 0 && !leaving;
    }

    /** The member as the layout function looks at it. */
    LayoutMember in(int number) {
        return new LayoutMember(number, zone, leaving ? 0 : capacity);
    }
}
