package io.dotkv.client.strict;

import io.dotkv.client.internal.StrictRows;
import io.dotkv.proto.strict.v1.ScanRequest;

/**
 * Which strict keys a scan lists. Keys come in the order of their groups. Each group is read at one instant, and
 * different groups form no snapshot. Immutable.
 */
public final class StrictScan {
    private final ScanRequest request;

    private StrictScan(ScanRequest.Builder request) {
        this.request = request.build();
    }

    public static StrictScan all() {
        return prefix("");
    }

    public static StrictScan prefix(String prefix) {
        return new StrictScan(ScanRequest.newBuilder().setPrefixBytes(StrictRows.name(prefix)));
    }

    /** How many groups a page has at most, up to 1,000. Default: 256. */
    public StrictScan withPageSize(int groups) {
        return new StrictScan(request.toBuilder().setPageSize(groups));
    }

    /** Continues after the page of the same scan that had this token. */
    public StrictScan after(String token) {
        return new StrictScan(request.toBuilder().setPageToken(token));
    }

    ScanRequest request(boolean keysOnly) {
        return request.toBuilder().setKeysOnly(keysOnly).build();
    }
}
