package io.dotkv.kubernetes;

import static io.dotkv.kubernetes.KubernetesApi.field;

import com.google.common.primitives.Ints;
import com.google.gson.Gson;
import com.google.gson.JsonObject;
import java.io.IOException;
import java.util.Map;
import java.util.Optional;

/**
 * Reads and changes the scale of a StatefulSet. Any thread.
 *
 * <p>Before a node changes the number of pods, it notes the wanted number in the config map {@code NAME-scale}. The
 * note holds for the generation that the node has read, and for the one that its change makes. So a crash between the
 * two writes loses nothing, and any later change by somebody else makes the note void.
 */
final class StatefulSet {
    private static final Gson JSON = new Gson();

    private final KubernetesApi api;
    private final String path;
    private final String notePath;

    StatefulSet(KubernetesApi api, String name) {
        this.api = api;
        this.path = "/apis/apps/v1/namespaces/" + api.namespace() + "/statefulsets/" + name;
        this.notePath = "/api/v1/namespaces/" + api.namespace() + "/configmaps/" + name + "-scale";
    }

    Scale read() throws IOException, InterruptedException {
        // In the opposite order of the writes, so that a changed scale is never seen without its note.
        JsonObject set = api.get(path);
        JsonObject note = api.get(notePath);
        Scale.Version version = new Scale.Version(
                required(field(set, "metadata", "uid")),
                required(number(set, "metadata", "generation")),
                required(field(set, "metadata", "resourceVersion")));
        boolean isDeleted = field(set, "metadata", "deletionTimestamp").isPresent();
        int replicas = isDeleted ? 0 : required(number(set, "spec", "replicas"));
        boolean isUpdating = number(set, "status", "observedGeneration").orElse(0) < version.generation()
                || !field(set, "status", "currentRevision").equals(field(set, "status", "updateRevision"));
        return new Scale(
                replicas,
                Math.min(replicas, wanted(note, version, replicas).orElse(replicas)),
                number(set, "status", "readyReplicas").orElse(0),
                isUpdating,
                version);
    }

    private static Optional<Integer> wanted(JsonObject note, Scale.Version version, int replicas) {
        long changes = version.generation() - number(note, "data", "generation").orElse(Integer.MIN_VALUE);
        boolean holds = changes == 0
                || (changes == 1 && number(note, "data", "replicas").equals(Optional.of(replicas)));
        return holds && field(note, "data", "uid").equals(Optional.of(version.uid()))
                ? number(note, "data", "wanted")
                : Optional.empty();
    }

    /** Sets the number of pods, and keeps the wanted number. Fails if the StatefulSet has changed since it was read. */
    void resize(Scale read, int replicas) throws IOException, InterruptedException {
        Scale.Version version = read.version();
        Map<String, String> note = Map.of(
                "uid", version.uid(),
                "generation", Long.toString(version.generation()),
                "replicas", Integer.toString(replicas),
                "wanted", Integer.toString(read.wanted()));
        api.patch(notePath, JSON.toJsonTree(Map.of("data", note)));
        api.patch(
                path + "/scale",
                JSON.toJsonTree(Map.of(
                        "metadata", Map.of("resourceVersion", version.resourceVersion()),
                        "spec", Map.of("replicas", replicas))));
    }

    private static Optional<Integer> number(JsonObject object, String... path) {
        return field(object, path).map(Ints::tryParse);
    }

    private <T> T required(Optional<T> field) throws IOException {
        return field.orElseThrow(() -> new IOException("the answer for " + path + " is not a StatefulSet"));
    }
}
