package io.dotkv.launcher;

import com.google.protobuf.ByteString;
import io.dotkv.proto.replication.v1.PutRequest;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Several endpoints of the same data, which a client cannot tell from the nodes of a cluster. */
final class Relays implements AutoCloseable {
    private final List<Relay> relays;

    Relays(int count) {
        relays = Stream.generate(Relay::new).limit(count).toList();
    }

    /** Counted from 1. */
    Relay node(int number) {
        return relays.get(number - 1);
    }

    /** The value of {@code --endpoint} that names all. */
    String endpoints() {
        return relays.stream().map(Relay::endpoint).collect(Collectors.joining(","));
    }

    void failWith(Fault fault) {
        faults(_ -> fault);
    }

    /** What operations meet at every endpoint, by their keys. */
    void faults(Function<ByteString, Fault> faults) {
        relays.forEach(relay -> relay.faults = faults);
    }

    void kill(int number) {
        node(number).close();
    }

    /** The request id of each put that has arrived anywhere. */
    List<String> putIds() {
        return relays.stream()
                .flatMap(relay -> relay.received(PutRequest.class).stream())
                .map(PutRequest::getRequestId)
                .toList();
    }

    @Override
    public void close() {
        relays.forEach(Relay::close);
    }
}
