package io.dotkv.simulation.queue;

import io.dotkv.simulation.redis.PipelineAnswer;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * What one transaction has read of a queue.
 *
 * @param listed the waiting and the active jobs
 * @param hashes of the jobs that it has asked for
 */
record QueueSnapshot(List<String> listed, List<String> done, Map<String, Hash> hashes) {

    private record Hash(boolean hasData, boolean hasResult, int stalls) {}

    /**
     * What it shows of one job.
     *
     * @param copies how often the job is in the two lists
     */
    record Seen(int copies, boolean isDone, boolean hasData, boolean hasResult, int stalls) {

        /** Whether the queue still knows that the job is to be done, or has been. */
        boolean isKept() {
            return copies > 0 || isDone;
        }
    }

    /** The requests. An answer has no structure, so the size of each collection is read too. */
    static List<String> lines(JobQueue queue, List<TrackedJob> jobs) {
        List<String> lines = new ArrayList<>(List.of("MULTI"));
        for (String list : List.of(queue.waiting(), queue.active())) {
            lines.addAll(List.of("LLEN " + list, "LRANGE " + list + " 0 -1"));
        }
        lines.addAll(List.of("ZCARD " + queue.done(), "ZRANGE " + queue.done() + " 0 -1"));
        for (TrackedJob job : jobs) {
            lines.add(
                    String.join(" ", "HMGET", queue.hashOf(job.name), JobQueue.DATA, JobQueue.RESULT, JobQueue.STALLS));
        }
        lines.add("EXEC");
        return lines;
    }

    static QueueSnapshot of(PipelineAnswer answer, List<TrackedJob> jobs) {
        Iterator<String> words = answer.words().iterator();
        List<String> listed = elements(words);
        listed.addAll(elements(words));
        List<String> done = elements(words);
        Map<String, Hash> hashes = new TreeMap<>();
        for (TrackedJob job : jobs) {
            boolean hasData = words.next().equals(job.name);
            boolean hasResult = !words.next().equals(PipelineAnswer.NIL);
            String stalls = words.next();
            hashes.put(
                    job.name,
                    new Hash(hasData, hasResult, stalls.equals(PipelineAnswer.NIL) ? 0 : Integer.parseInt(stalls)));
        }
        return new QueueSnapshot(listed, done, hashes);
    }

    static List<String> elements(Iterator<String> words) {
        List<String> elements = new ArrayList<>();
        for (int left = Integer.parseInt(words.next()); left > 0; left--) {
            elements.add(words.next());
        }
        return elements;
    }

    /** The elements of the lists and of the sorted set. */
    Stream<String> names() {
        return Stream.concat(listed.stream(), done.stream());
    }

    Seen seen(TrackedJob job) {
        Hash hash = Objects.requireNonNull(hashes.get(job.name));
        return new Seen(
                Collections.frequency(listed, job.name),
                done.contains(job.name),
                hash.hasData,
                hash.hasResult,
                hash.stalls);
    }
}
