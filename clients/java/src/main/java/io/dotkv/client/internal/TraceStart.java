package io.dotkv.client.internal;

import io.dotkv.client.call.Endpoint;
import io.dotkv.client.call.TraceSampler;
import io.grpc.ClientInterceptor;
import io.grpc.Metadata;
import io.grpc.stub.MetadataUtils;
import java.util.UUID;

/** Begins a trace with a call, by the header of W3C Trace Context. */
public final class TraceStart {
    private static final Metadata.Key<String> PARENT = Metadata.Key.of("traceparent", Metadata.ASCII_STRING_MARSHALLER);

    private TraceStart() {}

    /** For one attempt. It adds nothing unless the sampler wants a trace. */
    public static ClientInterceptor at(Endpoint node, TraceSampler sampler) {
        String traceId = UUID.randomUUID().toString().replace("-", "");
        Metadata headers = new Metadata();
        if (sampler.traces(node, traceId)) {
            headers.put(PARENT, "00-" + traceId + "-" + traceId.substring(16) + "-01");
        }
        return MetadataUtils.newAttachHeadersInterceptor(headers);
    }
}
