package io.dotkv.telemetry.otlp;

import io.opentelemetry.sdk.resources.Resource;
import io.opentelemetry.sdk.resources.ResourceBuilder;
import java.net.URI;
import java.time.Duration;
import java.util.Map;

/**
 * A receiver of OTLP over HTTP, and how one signal is sent to it.
 *
 * @param headers can hold credentials
 * @param attributes of the resource; they replace those of the node
 */
public record OtlpTarget(
        URI url, Map<String, String> headers, Duration timeout, boolean isGzipped, Map<String, String> attributes) {
    /** As the exporters of the SDK name it. */
    public String compression() {
        return isGzipped ? "gzip" : "none";
    }

    /**
     * The resource that is exported in place of the node's own. It is made for each export, because a process learns
     * its cluster after its start.
     *
     * @param clusterId empty while it is not known
     */
    public Resource resource(Resource own, String clusterId) {
        ResourceBuilder resource = own.toBuilder();
        if (!clusterId.isEmpty()) {
            resource.put("dotkv.cluster.id", clusterId);
        }
        attributes.forEach(resource::put);
        return resource.build();
    }

    @Override
    public String toString() {
        return url.getAuthority();
    }
}
