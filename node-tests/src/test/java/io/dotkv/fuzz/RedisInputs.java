package io.dotkv.fuzz;

import static io.dotkv.fuzz.FuzzSteps.same;

import io.dotkv.launcher.RespClient;
import io.dotkv.redis.Request;
import io.dotkv.redis.resp.RequestDecoder;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/** The target for what a client sends to the Redis port. */
final class RedisInputs {

    private RedisInputs() {}

    /** The requests do not depend on the pieces in which the input arrives, and are the same when sent as arrays. */
    static void decode(byte[] input) {
        List<Request> requests = requests(input, 1);
        same(requests, () -> requests(input, input.length));
        for (Request request : requests) {
            same(
                    List.of(request),
                    () -> requests(RespClient.frame(request.words().toArray()), 7));
        }
    }

    private static List<Request> requests(byte[] input, int pieceBytes) {
        RequestDecoder decoder = new RequestDecoder();
        List<Request> requests = new ArrayList<>();
        for (int at = 0; at < input.length; at += pieceBytes) {
            ByteBuffer piece = ByteBuffer.wrap(input, at, Math.min(pieceBytes, input.length - at));
            for (Request next; (next = decoder.next(piece, false)) != null; ) {
                requests.add(next);
            }
        }
        return requests;
    }
}
