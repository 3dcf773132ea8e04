package io.dotkv.transfer.redis;

import io.dotkv.client.data.Bytes;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/** Reads the libraries of functions of a running Redis. */
public final class Libraries {

    private Libraries() {}

    /**
     * The source of each library by its name, from all primaries.
     *
     * @throws NotImported if a server does not tell them
     */
    public static SortedMap<String, Bytes> of(Primaries servers) {
        SortedMap<String, Bytes> libraries = new TreeMap<>();
        for (int primary = 0; primary < servers.count(); primary++) {
            try (SourceConnection server = servers.connect(primary, 0)) {
                libraries.putAll(of(server));
            }
        }
        return libraries;
    }

    /** Those of one server. A server that does not know the command has none. */
    public static SortedMap<String, Bytes> of(SourceConnection server) {
        SortedMap<String, Bytes> libraries = new TreeMap<>();
        try {
            for (Object each : SourceConnection.list(server.call("FUNCTION", "LIST", "WITHCODE"))) {
                Map<String, Object> facts = SourceStream.facts(each);
                libraries.put(
                        SourceConnection.text(facts.get("library_name")),
                        SourceConnection.bytes(facts.get("library_code")));
            }
        } catch (NotImported error) {
            if (!String.valueOf(error.getMessage()).contains("unknown command")) {
                throw error;
            }
        }
        return libraries;
    }
}
