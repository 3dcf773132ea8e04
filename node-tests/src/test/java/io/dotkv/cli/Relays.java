package io.dotkv.cli;

import com.google.protobuf.ByteString;
import io.dotkv.proto.replication.v1.PutRequest;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Several endpoints of the same data, which a client cannot tell from the nodes of a cluster. */
public final class Relays implements AutoCloseable {
    private final List<Relay> relays;

    public Relays(int count) {
        relays = Stream.generate(Relay::new).limit(count).toList();
    }

    /** Counted from 1. */
    public Relay node(int number) {
        return relays.get(number - 1);
    }

    /** The value of {@code --endpoint} that names all. */
    public String endpoints() {
        return relays.stream().map(Relay::endpoint).collect(Collectors.joining(","));
    }

    public void failWith(Fault fault) {
        faults(_ -> fault);
    }

    /** What operations meet at every endpoint, by their keys. */
    public void faults(Function<ByteString, Fault> faults) {
        relays.forEach(relay -> relay.faults = faults);
    }

    public void kill(int number) {
        node(number).close();
    }

    /** The request id of each put that has arrived anywhere. */
    public List<String> putIds() {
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
