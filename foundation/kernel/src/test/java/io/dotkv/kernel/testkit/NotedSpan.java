package io.dotkv.kernel.testkit;

import io.dotkv.kernel.trace.Span;
import java.util.List;

/** A span whose descendants note when they start and end. Any thread. */
public final class NotedSpan extends Span {
    private final String name;
    private final List<String> notes;

    public NotedSpan(List<String> notes) {
        this("request", notes);
    }

    private NotedSpan(String name, List<String> notes) {
        this.name = name;
        this.notes = notes;
    }

    @Override
    public Span child(String step) {
        notes.add("start " + step);
        return new NotedSpan(step, notes);
    }

    @Override
    public void end() {
        notes.add("end " + name);
    }
}
