package io.dotkv.client.admin.node;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.SortedMap;

/**
 * Where a request has spent its time. Spans contain no keys and no values.
 *
 * @param spans in no order. Empty if the request was not sampled, or newer spans have replaced its spans.
 * @param unanswered the nodes that were called for the request, and have not returned their spans
 */
public record RequestTrace(List<Span> spans, List<String> unanswered) {
    /**
     * One step of a request.
     *
     * @param id 16 hexadecimal digits
     * @param parentId the step that contains it; all zeros if there is none
     * @param name what was done
     * @param node the node that did it
     * @param start by the clock of that node
     * @param duration up to now, if it is still running
     * @param isRunning whether it has not ended yet
     * @param attributes details by name. A step that has failed has {@code error.type}.
     */
    public record Span(
            String id,
            String parentId,
            String name,
            String node,
            Instant start,
            Duration duration,
            boolean isRunning,
            SortedMap<String, String> attributes) {}
}
