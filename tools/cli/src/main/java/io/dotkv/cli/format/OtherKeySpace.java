package io.dotkv.cli.format;

import com.google.protobuf.ByteString;
import io.dotkv.cli.api.DisplayText;
import io.dotkv.client.internal.CallFailed;
import io.dotkv.client.internal.Client;
import io.dotkv.client.call.Endpoint;
import io.dotkv.proto.replication.v1.Presence;
import io.dotkv.proto.replication.v1.ReadRequest;
import io.dotkv.proto.replication.v1.ReplicationServiceGrpc;
import io.dotkv.proto.strict.v1.GetRequest;
import io.dotkv.proto.strict.v1.StrictServiceGrpc;
import io.grpc.MethodDescriptor;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/**
 * Tells a person whose key has no value that the other key space has that name. Each hint is a sentence that follows
 * another, or empty. A hint asks one node for a second at most, and never fails its command.
 */
public final class OtherKeySpace {
    private static final long SEARCH_NANOS = TimeUnit.SECONDS.toNanos(1);

    private OtherKeySpace() {}

    /** For an ordinary key without a value. */
    public static String strictHint(Client client, ByteString key) {
        boolean exists = key.isValidUtf8()
                && ask(
                                client,
                                StrictServiceGrpc.getGetMethod(),
                                GetRequest.newBuilder().setKeyBytes(key).build())
                        .filter(answer -> answer.getEntry().getVersion() != 0)
                        .isPresent();
        return exists ? " There is a strict key " + DisplayText.line(key) + ": use \"dotkv strict get\"." : "";
    }

    /** For the first of several ordinary keys that has one. It begins no call after a second. */
    public static String strictHint(Client client, List<ByteString> keys) {
        long startNanos = System.nanoTime();
        return keys.stream()
                .takeWhile(_ -> System.nanoTime() - startNanos < SEARCH_NANOS)
                .map(key -> strictHint(client, key))
                .filter(hint -> !hint.isEmpty())
                .findFirst()
                .orElse("");
    }

    /** For a strict key without a value. */
    public static String ordinaryHint(Client client, ByteString key) {
        boolean exists = ask(
                        client,
                        ReplicationServiceGrpc.getReadMethod(),
                        ReadRequest.newBuilder().setRawKey(key).build())
                .filter(answer -> answer.getPresence() == Presence.FOUND)
                .isPresent();
        return exists ? " There is an ordinary key " + DisplayText.line(key) + ": use \"dotkv get\"." : "";
    }

    private static <Q, R> Optional<R> ask(Client client, MethodDescriptor<Q, R> method, Q request) {
        for (Endpoint endpoint : client.endpoints()) {
            try {
                return Optional.of(client.readBrieflyAt(endpoint, method, request));
            } catch (CallFailed failure) {
                if (!failure.nobodyListens()) {
                    break;
                }
            }
        }
        return Optional.empty();
    }
}
