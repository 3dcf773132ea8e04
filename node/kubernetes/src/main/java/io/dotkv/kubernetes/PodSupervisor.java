package io.dotkv.kubernetes;

import io.dotkv.cluster.admin.ClusterAdmin;
import io.dotkv.cluster.api.Cluster;
import io.dotkv.cluster.api.ClusterView;
import io.dotkv.replication.api.ReplicationAdmin;
import io.dotkv.storage.api.Outcome;
import io.dotkv.storage.api.Requests;
import io.dotkv.storage.api.Storage;
import io.dotkv.storage.api.StorageDescription;
import java.io.IOException;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Carries out {@link PodRules} and {@link PodReadiness} for a running node. Each has a thread of its own, which blocks
 * on the API server and on the layers. Any thread may call.
 */
public final class PodSupervisor {
    private static final Logger LOG = LoggerFactory.getLogger(PodSupervisor.class);
    private static final long SCALE_MILLIS = 3_000;
    private static final long READINESS_MILLIS = 500;
    private static final long STOP_MILLIS = 1_000;
    private static final long CALL_SECONDS = 15;

    private final PodName pod;
    private final StatefulSet set;
    private final PodVolume volume;
    private final CountDownLatch ended = new CountDownLatch(1);
    private volatile @Nullable Cluster cluster;
    private volatile @Nullable Scale lastScale;
    private volatile boolean isReady;
    private volatile String whyStopped = "";
    private int replicasBefore;

    /** One turn of a loop; it returns what it waits for or fails at, as a sentence. */
    private interface Turn {
        Optional<String> take() throws IOException, InterruptedException;
    }

    PodSupervisor(PodName pod, StatefulSet set, PodVolume volume) {
        this.pod = pod;
        this.set = set;
        this.volume = volume;
    }

    /** Begins, when the layers have started. */
    public void start(Cluster members, Storage storage, ReplicationAdmin replication) {
        cluster = members;
        Thread.Builder threads = Thread.ofPlatform().daemon();
        threads.name("dotkv-pod-scale").start(() -> repeat(SCALE_MILLIS, false, () -> follow(members)));
        threads.name("dotkv-pod-readiness")
                .start(() -> isReady = repeat(READINESS_MILLIS, true, () -> obstacle(members, storage, replication)));
    }

    /** Whether the node has caught up after its start. It stays so, whatever happens to other nodes. */
    public boolean isReady() {
        return isReady;
    }

    /** After SIGTERM: returns when the node may stop, or has ended. The kubelet limits this time. */
    public void awaitStop() {
        Cluster members = cluster;
        if (members != null) {
            var _ = repeat(STOP_MILLIS, true, () -> delayOfStop(members));
        }
    }

    /** The node ends by itself for this reason. */
    public void onFatal(String why) {
        whyStopped = why;
    }

    /** The node has left after its hand-over. */
    public void onHandedOver() {
        volume.markHandedOver();
    }

    /** The node stops. */
    public void stop() {
        ended.countDown();
    }

    /** Takes the data folder away if the member has departed. The node must have closed it. */
    public void clearVolume() throws IOException {
        volume.clearIfDeparted();
        volume.clearIfRefused(whyStopped);
    }

    /**
     * Takes turns until the node stops, and logs each new sentence.
     *
     * @param isOnce whether to end with the first turn that has nothing to wait for
     * @return whether it has ended so
     */
    private boolean repeat(long pauseMillis, boolean isOnce, Turn turn) {
        Optional<String> told = Optional.empty();
        try {
            for (long wait = 0; !ended.await(wait, TimeUnit.MILLISECONDS); wait = pauseMillis) {
                Optional<String> sentence = attempt(turn);
                if (isOnce && sentence.isEmpty()) {
                    return true;
                }
                if (!sentence.equals(told)) {
                    sentence.ifPresent(text -> LOG.info("{}", text));
                }
                told = sentence;
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        return false;
    }

    private static Optional<String> attempt(Turn turn) throws InterruptedException {
        try {
            return turn.take();
        } catch (IOException | RuntimeException e) {
            LOG.debug("a turn has failed", e);
            return Optional.of("This node cannot follow its StatefulSet, and tries again: " + e.getMessage());
        }
    }

    private static Optional<String> obstacle(Cluster members, Storage storage, ReplicationAdmin replication)
            throws IOException, InterruptedException {
        ClusterView view = await(members.view());
        Optional<String> obstacle =
                await(storage.call(new Requests.Describe())) instanceof Outcome.Done(StorageDescription described)
                        ? PodReadiness.of(described, replication.pulls()).obstacle(view)
                        : Optional.of("its storage does not answer");
        return obstacle.map(why -> "This pod is not ready: " + why + ".");
    }

    private Optional<String> follow(Cluster members) throws IOException, InterruptedException {
        Scale scale = set.read();
        lastScale = scale;
        PodRules rules = new PodRules(pod, scale, await(members.view()));
        // Twice in a row: a member that has left can be seen as stopped before it is seen as departed.
        int replicas = rules.replicas();
        boolean isConfirmed = replicas == replicasBefore;
        replicasBefore = replicas;
        if (isConfirmed && replicas != scale.replicas()) {
            set.resize(scale, replicas);
            LOG.info(
                    replicas > scale.replicas()
                            ? "The StatefulSet is scaled to {} pods, until all members beyond the {} wanted ones have left."
                            : "The StatefulSet is scaled to {} pods, of which {} are wanted.",
                    replicas,
                    scale.wanted());
        }
        if (rules.mustLeave()) {
            int partitions = await(members.leaveForGood(false)).partitions();
            LOG.info("This pod is scaled away: its node hands {} partitions over, and leaves.", partitions);
        } else if (rules.mustStay()) {
            var _ = await(new ClusterAdmin(members, Runnable::run).stay());
            LOG.info("This pod is wanted: its node stays in the cluster.");
        }
        return Optional.empty();
    }

    /** A member that stops too early is recalled, so the last known scale will do while the API server is down. */
    private Optional<String> delayOfStop(Cluster members) throws InterruptedException {
        try {
            Optional<Scale> scale = scaleAtStop();
            ClusterView view = await(members.view());
            return scale.flatMap(known -> new PodRules(pod, known, view).delayOfStop())
                    .map(event -> "This node stops when " + event + ".");
        } catch (IOException e) {
            LOG.info("This node stops at once: {}", e.getMessage());
            return Optional.empty();
        }
    }

    private Optional<Scale> scaleAtStop() throws KubernetesApi.NoAccessException, InterruptedException {
        try {
            lastScale = set.read();
        } catch (KubernetesApi.NoAccessException gone) {
            throw gone;
        } catch (IOException e) {
            LOG.debug("the last known scale is used", e);
        }
        return Optional.ofNullable(lastScale);
    }

    private static <T> T await(CompletionStage<T> stage) throws IOException, InterruptedException {
        try {
            return stage.toCompletableFuture().get(CALL_SECONDS, TimeUnit.SECONDS);
        } catch (ExecutionException e) {
            throw new IOException(e.getCause() == null ? "" : e.getCause().getMessage(), e);
        } catch (TimeoutException e) {
            throw new IOException("a layer gave no answer in " + CALL_SECONDS + " s", e);
        }
    }
}
