package io.dotkv.replication.grpc.codec;

import io.dotkv.proto.replication.v1.GetRegionLagResponse;
import io.dotkv.proto.replication.v1.RegionLink;
import io.dotkv.replication.api.RegionLag;
import java.util.List;

/** Encodes the lag between regions. */
public final class RegionLagCodec {

    private static final long NANOS_PER_MILLI = 1_000_000;

    private RegionLagCodec() {}

    public static GetRegionLagResponse encode(List<RegionLag> lags) {
        GetRegionLagResponse.Builder response = GetRegionLagResponse.newBuilder();
        for (RegionLag lag : lags) {
            RegionLink.Builder link = response.addLinksBuilder()
                    .setFromRegion(lag.from())
                    .setToRegion(lag.to())
                    .setUp(lag.isUp());
            lag.lagNanos().ifPresent(nanos -> link.setLagMillis(Math.ceilDiv(nanos, NANOS_PER_MILLI)));
            lag.atMostNanos().ifPresent(nanos -> link.setAtMostMillis(Math.ceilDiv(nanos, NANOS_PER_MILLI)));
        }
        return response.build();
    }
}
