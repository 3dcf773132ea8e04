package io.dotkv.cluster.grpc;

import io.dotkv.cluster.api.ClusterStore;
import io.dotkv.kernel.Bytes;
import java.util.EnumMap;
import java.util.Map;
import java.util.Optional;

/** Forgets with the process. */
final class MemoryClusterStore implements ClusterStore {
    private final Map<Document, Bytes> documents = new EnumMap<>(Document.class);

    @Override
    public Optional<Saved> load(Document document) {
        return Optional.ofNullable(documents.get(document)).map(content -> new Saved(content, false));
    }

    @Override
    public void save(Document document, Bytes content) {
        documents.put(document, content);
    }
}
