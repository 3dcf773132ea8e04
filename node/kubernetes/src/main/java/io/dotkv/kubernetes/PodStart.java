package io.dotkv.kubernetes;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Prepares the start of the node of a pod. A member starts also while the API server is down, so that the database does
 * not depend on it. One thread.
 */
public final class PodStart {
    private static final Logger LOG = LoggerFactory.getLogger(PodStart.class);
    private static final Duration PAUSE = Duration.ofSeconds(2);

    private final KubernetesApi api;
    private final PodName pod;
    private final StatefulSet set;
    private final PodVolume volume;

    public PodStart(KubernetesApi api, PodName pod, Path data) {
        this.api = api;
        this.pod = pod;
        this.set = new StatefulSet(api, pod.set());
        this.volume = new PodVolume(data);
    }

    /**
     * Returns when the node may start.
     *
     * @param founders the number of nodes that form the cluster
     * @throws IOException if the folder of a departed member cannot be taken away
     */
    public void await(int founders) throws IOException, InterruptedException {
        volume.clearIfDeparted();
        String told = "";
        for (Optional<String> why = obstacle(founders); why.isPresent(); why = obstacle(founders)) {
            if (!why.get().equals(told)) {
                told = why.get();
                LOG.info("This pod starts no node yet: {}.", told);
            }
            Thread.sleep(PAUSE);
        }
    }

    /** Why a new node must not start. More nodes than founders could form two clusters. */
    Optional<String> obstacle(int founders) throws InterruptedException {
        if (!volume.isEmpty()) {
            return Optional.empty();
        }
        try {
            Scale scale = set.read();
            if (pod.ordinal() >= scale.wanted()) {
                return Optional.of("it is scaled away, and has no data to hand over");
            }
            return pod.ordinal() >= founders && scale.ready() == 0
                    ? Optional.of("it joins when one of the first " + founders + " pods is ready")
                    : Optional.empty();
        } catch (IOException e) {
            return Optional.of(String.valueOf(e.getMessage()));
        }
    }

    /**
     * The value of a label of a Kubernetes node. If that cannot be read, a member keeps its zone.
     *
     * @throws IOException if neither is known
     */
    public String zone(String node, String label) throws IOException, InterruptedException {
        try {
            return KubernetesApi.field(api.get("/api/v1/nodes/" + node), "metadata", "labels", label)
                    .orElseThrow(() -> new IOException("the Kubernetes node " + node + " has no label " + label));
        } catch (IOException e) {
            String former = volume.zone().orElseThrow(() -> e);
            LOG.warn("This node stays in zone \"{}\": {}.", former, e.getMessage());
            return former;
        }
    }

    /** What accompanies the node once it runs. */
    public PodSupervisor supervisor() {
        return new PodSupervisor(pod, set, volume);
    }
}
