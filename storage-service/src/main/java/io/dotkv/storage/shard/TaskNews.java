package io.dotkv.storage.shard;

import io.dotkv.storage.api.Refusal;
import java.util.List;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Tells tasks what has become of them. */
final class TaskNews {
    private static final Logger LOG = LoggerFactory.getLogger(TaskNews.class);

    private TaskNews() {}

    /** A batch is handed to the driver as a whole. For a single task that would only add a hand-over. */
    static void deliver(ShardDriver driver, List<Task> tasks, Consumer<Task> news) {
        if (tasks.size() > 1) {
            driver.deliver(() -> tell(tasks, news));
        } else {
            tell(tasks, news);
        }
    }

    /** A task that cannot take its news does not keep the others from theirs. */
    private static void tell(List<Task> tasks, Consumer<Task> news) {
        for (Task task : tasks) {
            try {
                news.accept(task);
            } catch (RuntimeException e) {
                LOG.error("A response could not be delivered.", e);
            }
        }
    }

    static void stop(Task task) {
        task.refused(Refusal.Reason.STOPPING, "the storage is stopping");
    }

    static void shed(Task task) {
        task.refused(
                Refusal.Reason.OVERLOADED,
                "the engine is stalled and takes no writes until earlier writes are flushed");
    }

    static void overflow(Task task) {
        task.refused(Refusal.Reason.OVERLOADED, "too many requests are queued");
    }

    static void stopAll(List<Task> tasks) {
        tell(tasks, TaskNews::stop);
    }
}
