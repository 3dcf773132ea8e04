package io.dotkv.cluster.local;

import io.dotkv.cluster.api.ClusterView;
import io.dotkv.kernel.ports.Scheduler;
import io.dotkv.kernel.ports.Subscription;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The listeners of the cluster layer, with the newest view. State belongs to the scheduler; deliveries run on it. */
public final class Watchers {
    private static final Logger LOG = LoggerFactory.getLogger(Watchers.class);

    private final List<Watcher> watchers = new ArrayList<>();
    private Optional<ClusterView> newest;

    private record Watcher(Consumer<ClusterView> listener, AtomicBoolean cancelled) {}

    /** @param first the view that is known already, if any is */
    public Watchers(Optional<ClusterView> first) {
        this.newest = first;
    }

    public Optional<ClusterView> newest() {
        return newest;
    }

    /** Shows the newest view, and each later one, until it is closed. Any thread. */
    public Subscription add(Consumer<ClusterView> listener, Scheduler scheduler) {
        Watcher watcher = new Watcher(listener, new AtomicBoolean());
        scheduler.execute(() -> {
            watchers.add(watcher);
            deliver(watcher);
        });
        return () -> {
            watcher.cancelled.set(true);
            scheduler.execute(() -> watchers.remove(watcher));
        };
    }

    public void show(ClusterView view) {
        newest = Optional.of(view);
        List.copyOf(watchers).forEach(this::deliver);
    }

    private void deliver(Watcher watcher) {
        if (newest.isPresent() && !watcher.cancelled.get()) {
            try {
                watcher.listener.accept(newest.get());
            } catch (RuntimeException e) {
                LOG.error("A listener of the cluster layer failed.", e);
            }
        }
    }
}
