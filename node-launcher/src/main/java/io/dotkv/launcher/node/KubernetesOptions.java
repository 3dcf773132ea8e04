package io.dotkv.launcher.node;

import static io.dotkv.cli.api.UsageException.refuse;

import io.dotkv.cli.api.UsageException;
import io.dotkv.kubernetes.KubernetesApi;
import io.dotkv.kubernetes.PodName;
import io.dotkv.kubernetes.PodStart;
import java.io.IOException;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options of a node that is a pod of a StatefulSet. */
final class KubernetesOptions {
    @Option(
            names = "--kubernetes",
            fallbackValue = "true",
            description = "Run as the pod --name of a StatefulSet of the Helm chart: follow its scale, and serve "
                    + "only after catching up.")
    private boolean isPod;

    @Option(
            names = "--kubernetes-zones",
            split = ",",
            paramLabel = "ZONE",
            description = "Zones that the pods take in turn, by their ordinals, instead of --zone.")
    private List<String> zones = List.of();

    @Option(
            names = "--kubernetes-zone-label",
            paramLabel = "LABEL",
            description = "Take the zone from this label of --kubernetes-node, instead of --zone.")
    private @Nullable String zoneLabel;

    @Option(names = "--kubernetes-node", paramLabel = "NAME", description = "The Kubernetes node that runs the pod.")
    private @Nullable String node;

    /** Throws a usage error if these options do not fit the others. */
    void check(NodeSettings settings) {
        refuse(
                !isPod && (!zones.isEmpty() || zoneLabel != null),
                "--kubernetes-zones and --kubernetes-zone-label need --kubernetes");
        if (!isPod) {
            return;
        }
        refuse(!settings.services().equals(EnumSet.allOf(Service.class)), "--kubernetes needs all layers");
        refuse(
                zoneLabel != null && (node == null || !node.matches("[a-z0-9][a-z0-9.-]*")),
                "--kubernetes-zone-label needs --kubernetes-node, the name of a Kubernetes node");
        refuse(
                !zones.isEmpty() && zoneLabel != null,
                "give only one of --kubernetes-zones and --kubernetes-zone-label");
        refuse(
                pod(settings).isEmpty(),
                "--kubernetes needs the name of a pod of a StatefulSet, such as dotkv-0, not " + settings.name());
    }

    /** The pod that a node with these settings is, if any. */
    Optional<PodName> pod(NodeSettings settings) {
        return isPod ? PodName.of(settings.name()) : Optional.empty();
    }

    /** The start of a pod, or a usage error outside of Kubernetes. */
    static PodStart startOf(PodName pod, NodeSettings settings) {
        try {
            return new PodStart(KubernetesApi.ofPod(System.getenv()), pod, settings.data());
        } catch (IOException e) {
            throw new UsageException("--kubernetes: " + e.getMessage());
        }
    }

    /** The zone of a pod, if these options give it one. */
    Optional<String> zoneOf(PodName pod, PodStart start) throws IOException, InterruptedException {
        if (zoneLabel != null && node != null) {
            return Optional.of(start.zone(node, zoneLabel));
        }
        return zones.isEmpty() ? Optional.empty() : Optional.of(zones.get(pod.ordinal() % zones.size()));
    }
}
