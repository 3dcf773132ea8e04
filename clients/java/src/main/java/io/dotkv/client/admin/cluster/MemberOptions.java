package io.dotkv.client.admin.cluster;

import io.dotkv.proto.cluster.v1.MemberSettings;

/** The zone, the capacity and the region of a member. What is not given stays as it is. Immutable. */
public final class MemberOptions {
    /** Gives none of them. */
    public static final MemberOptions DEFAULT = new MemberOptions(MemberSettings.newBuilder());

    private final MemberSettings settings;

    private MemberOptions(MemberSettings.Builder settings) {
        this.settings = settings.build();
    }

    /** With this rack or data centre. The replicas of a partition are in as many zones as possible. */
    public MemberOptions withZone(String zone) {
        return new MemberOptions(settings.toBuilder().setZone(zone));
    }

    /** With this share of the data relative to other members, 0 to 1,000,000. */
    public MemberOptions withCapacity(int capacity) {
        return new MemberOptions(settings.toBuilder().setCapacity(capacity));
    }

    /**
     * In this region. Only for {@link PlannedChange#join}: a member gets its region from its option {@code --region}.
     */
    public MemberOptions withRegion(String region) {
        return new MemberOptions(settings.toBuilder().setRegion(region));
    }

    MemberSettings of(String node) {
        return settings.toBuilder().setNode(node).build();
    }
}
