package io.dotkv.commands.steps;

import io.dotkv.commands.Command;
import io.dotkv.commands.Reply;
import io.dotkv.commands.geo.GeoSearch;
import io.dotkv.commands.verbs.Verbs;
import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.collections.Kind;
import io.dotkv.kernel.collections.Range;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;
import org.jspecify.annotations.Nullable;

/** The steps of a geo search, which read its cells in pages. If a member is its center, they first look that up. */
final class GeoSteps extends Steps {

    /** A step tests so many pairs of a member and an edge of the polygon, or else one member. */
    private static final int EDGE_TESTS = 1_000_000;

    private final Queue<Range> cells = new ArrayDeque<>();
    private GeoSearch search;
    private Bytes cursor = Bytes.EMPTY;

    /** The step that precedes the pages; null when the center is known. */
    private @Nullable Command lookup;

    GeoSteps(Command command) {
        super(command);
        this.search = GeoSearch.of(command, 0);
        size = Math.clamp(EDGE_TESTS / search.edges(), 1, size);
        Bytes member = search.centerMember();
        if (member == null) {
            cells.addAll(search.cells());
        } else {
            lookup = step(Verbs.ZMSCORE, member);
        }
    }

    @Override
    public Command next() {
        return lookup != null ? lookup : Page.in(command.key(), Kind.SORTED_SET, cells.element(), cursor, size);
    }

    @Override
    void advance(Reply ofStep) {
        if (lookup == null) {
            read(Page.of(ofStep));
        } else if (lookup.equals(command)) {
            end(ofStep);
        } else {
            beginAt(itemsOf(ofStep));
        }
    }

    private void beginAt(List<Reply> scores) {
        if (scores.getFirst() instanceof Reply.Real(double score)) {
            search = GeoSearch.of(command, score);
            cells.addAll(search.cells());
            lookup = null;
        } else {
            // The member has gone since the command was refused. So the command is short now, and has the right reply.
            lookup = command;
        }
    }

    private void read(Page page) {
        long before = search.heldBytes();
        page.elements().forEach(search::examine);
        cursor = page.next();
        if (page.isLast()) {
            cells.remove();
        }
        boolean isDone = cells.isEmpty() || search.isOver();
        if (isDone || search.isUnsorted()) {
            search.drainTo(this::collect);
        }
        reserve(search.heldBytes() - before);
        if (isDone) {
            endWithItems();
        }
    }
}
