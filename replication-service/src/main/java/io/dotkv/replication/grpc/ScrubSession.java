package io.dotkv.replication.grpc;

import io.dotkv.proto.replication.v1.ScrubRequest;
import io.dotkv.proto.replication.v1.ScrubResponse;
import io.dotkv.replication.api.ScrubReport;
import io.dotkv.replication.grpc.codec.ScrubCodec;
import io.dotkv.replication.grpc.stream.AnswerStream;

/** A scrub that a client requested. It sends the progress when the client accepts it. One thread at a time. */
final class ScrubSession {

    private final AnswerStream<ScrubResponse> out;
    private int findingsSent;

    private ScrubSession(AnswerStream<ScrubResponse> out) {
        this.out = out;
    }

    static Decoded<?, ScrubResponse> decode(ScrubRequest request, AnswerStream<ScrubResponse> out) {
        ScrubSession session = new ScrubSession(out);
        return Decoded.read(ScrubCodec.decode(request, session::heard), report -> session.encode(report, true));
    }

    private void heard(ScrubReport soFar) {
        if (out.isReady()) {
            var _ = out.send(encode(soFar, false));
        }
    }

    private ScrubResponse encode(ScrubReport report, boolean isOver) {
        ScrubResponse response = ScrubCodec.encode(report, findingsSent, isOver);
        findingsSent = report.findings().size();
        return response;
    }
}
