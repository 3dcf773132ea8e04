package io.dotkv.cli.cluster;

import io.dotkv.cli.format.Fields;
import io.dotkv.client.DotKv;
import io.dotkv.client.admin.cluster.PartitioningNote;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

/** What the commands for the cluster show of the advice on partitioning. */
record AdviceReport(List<PartitioningNote> notes) {
    /** No command fails for its advice, which an older node lacks, and which needs the role operate. */
    static CompletableFuture<AdviceReport> ask(DotKv db) {
        return db.admin()
                .async()
                .cluster()
                .partitioningNotes()
                .exceptionally(_ -> List.of())
                .thenApply(AdviceReport::new)
                .toCompletableFuture();
    }

    Stream<String> inFull() {
        return notes.stream().map(PartitioningNote::text);
    }

    /** A cluster may never grow, so what matters only then takes one line for all databases. */
    Stream<String> inBrief() {
        List<String> later = notes.stream()
                .filter(AdviceReport::mattersLater)
                .map(note -> Integer.toString(note.number()))
                .toList();
        Stream<String> present =
                notes.stream().filter(note -> !mattersLater(note)).map(PartitioningNote::text);
        return later.isEmpty()
                ? present
                : Stream.concat(
                        present,
                        Stream.of("Before you add nodes, see \"dotkv cluster plan\": scripts or transactions of "
                                + (later.size() == 1 ? "database " : "the databases ") + String.join(", ", later)
                                + " span partitions."));
    }

    private static boolean mattersLater(PartitioningNote note) {
        return note.subject() == PartitioningNote.Subject.BEFORE_GROWTH;
    }

    Fields addTo(Fields json) {
        return notes.isEmpty()
                ? json
                : json.with("advice", notes.stream().map(AdviceReport::fieldsOf).toList());
    }

    private static Fields fieldsOf(PartitioningNote note) {
        return new Fields()
                .with("subject", note.subject().name())
                .with("number", note.number())
                .with("text", note.text());
    }
}
