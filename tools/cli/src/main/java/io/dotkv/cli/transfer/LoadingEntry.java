package io.dotkv.cli.transfer;

import com.google.common.collect.Comparators;
import io.dotkv.client.internal.Attempts;
import io.dotkv.client.internal.CallFailed;
import io.dotkv.client.internal.RetryPolicy;
import io.dotkv.client.internal.Route;
import io.dotkv.proto.replication.v1.PipelineRequest;
import io.dotkv.proto.replication.v1.PipelineResponse;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/**
 * One entry that is being loaded, with all attempts of its operations. All attempts of a write have one request id.
 * Tries follow one another, so its state needs no guard.
 */
final class LoadingEntry {

    private final Loader loader;
    private final Lines.Line line;
    private final DumpEntry entry;
    private final LoadingSteps steps;

    LoadingEntry(Loader loader, Lines.Line line, DumpEntry entry) {
        this.loader = loader;
        this.line = line;
        this.entry = entry;
        this.steps = new LoadingSteps(entry, loader.settings);
    }

    /** Begins the next operation, or tells that there is none. */
    void go() {
        Optional<PipelineRequest> next = steps.next();
        if (next.isEmpty()) {
            loader.acknowledged(entry);
            return;
        }
        new Step(next.get()).attempt();
    }

    /** One operation with its attempts. */
    private final class Step implements Route.Ended {
        private final PipelineRequest request;
        private final long startNanos = System.nanoTime();
        private final Attempts attempts = new Attempts(RetryPolicy.LOAD, loader.settings.patience(), startNanos);
        private int route;

        Step(PipelineRequest request) {
            this.request = request;
        }

        void attempt() {
            long now = System.nanoTime();
            route = loader.spread.choose(entry.key().hashCode(), attempts.failures(), now);
            Duration left = Comparators.max(
                    Duration.ofMillis(1), loader.settings.patience().minusNanos(now - startNanos));
            loader.spread
                    .route(route)
                    .send(request.toBuilder(), Comparators.min(left, loader.settings.attempt()), this);
        }

        @Override
        public void answered(PipelineResponse response) {
            steps.answered(response);
            go();
        }

        @Override
        public void failed(CallFailed failure) {
            long now = System.nanoTime();
            Optional<Duration> pause = attempts.failed(failure, now);
            if (pause.isEmpty() || loader.isStopped()) {
                loader.failed(line, entry, attempts.failure().verdict(), failure.reason() + ": " + failure.sentence());
                return;
            }
            loader.spread.rest(route, now);
            var _ = loader.timer.schedule(this::attempt, pause.get().toNanos(), TimeUnit.NANOSECONDS);
        }
    }
}
