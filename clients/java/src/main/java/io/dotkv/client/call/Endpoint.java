package io.dotkv.client.call;

import io.dotkv.net.HostPort;
import java.util.Arrays;
import java.util.List;

/** The address of a node. Written as an {@link HostPort} that is no wildcard. */
public record Endpoint(String host, int port) {
    public Endpoint {
        var unused = new HostPort(host, port).reachable();
    }

    public static Endpoint parse(String text) {
        HostPort address = HostPort.parse(text.strip());
        return new Endpoint(address.host(), address.port());
    }

    /** Reads endpoints separated by commas: at least one. */
    public static List<Endpoint> parseAll(String text) {
        return Arrays.stream(text.split(",", -1))
                .map(Endpoint::parse)
                .distinct()
                .toList();
    }

    @Override
    public String toString() {
        return new HostPort(host, port).toString();
    }
}
