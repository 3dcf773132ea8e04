package io.dotkv.kernel.types;

import io.dotkv.kernel.Actor;
import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.Delta;
import io.dotkv.kernel.DotSet;
import io.dotkv.kernel.Row;
import io.dotkv.kernel.collections.Element;
import io.dotkv.kernel.collections.Kind;
import io.dotkv.kernel.types.ElementHistory.Action;
import io.dotkv.kernel.types.ElementHistory.Request;

/** Mistakes that are easily made with sorted sets and lists, planted to see that the tests find them. */
enum ElementFault {
    NONE,
    /** An increment is written as a score, so that one of two concurrent ones is lost. */
    INCREMENT_IS_A_PUT,
    /** Concurrent pushes to one position become one element. */
    LIST_ELEMENT_IS_NAMED_BY_ITS_POSITION,
    /** A push goes out with the context of the whole key. */
    PUSH_COVERS_THE_KEY,
    /** An increment names only the share that it replaces. */
    SHARE_NAMES_ITS_PREDECESSOR_ONLY,
    /** A new score leaves the earlier increments. */
    SCORE_SPARES_THE_SHARES,
    /** A removal names what it shows, not what it saw die. */
    REMOVAL_COVERS_WHAT_IS_SHOWN_ONLY,
    /** A removal covers all dots up to the highest that it has seen, so that it wins over a concurrent addition. */
    REMOVAL_COVERS_GAPS;

    /** What is done instead of a request. */
    Request of(Request right) {
        Element element = right.element();
        if (this == INCREMENT_IS_A_PUT && right.action() == Action.INCREMENT) {
            return new Request(
                    Action.PUT,
                    right.kind(),
                    Element.scored(element.name(), right.amount().doubleValue()),
                    right.amount());
        }
        return this == LIST_ELEMENT_IS_NAMED_BY_ITS_POSITION && right.kind() == Kind.LIST
                ? new Request(
                        right.action(),
                        Kind.LIST,
                        new Element(element.rank(), element.rank(), element.value()),
                        right.amount())
                : right;
    }

    /** The context with which a delta goes out. */
    DotSet contextOf(Delta right, Request request, Row before) {
        DotSet context = right.context();
        DotSet shown = context.intersect(before.dots()).union(DotSet.of(right.events()));
        Action action = request.action();
        return switch (this) {
            case PUSH_COVERS_THE_KEY ->
                request.kind() == Kind.LIST && action == Action.PUT ? context.union(before.context()) : context;
            case SHARE_NAMES_ITS_PREDECESSOR_ONLY -> action == Action.INCREMENT ? shown : context;
            case REMOVAL_COVERS_WHAT_IS_SHOWN_ONLY -> action == Action.REMOVE ? shown : context;
            case SCORE_SPARES_THE_SHARES -> action == Action.PUT ? context.minus(sharesOf(request, before)) : context;
            case REMOVAL_COVERS_GAPS -> action == Action.REMOVE ? context.union(gapsOf(before.context())) : context;
            case NONE, INCREMENT_IS_A_PUT, LIST_ELEMENT_IS_NAMED_BY_ITS_POSITION -> context;
        };
    }

    private static DotSet sharesOf(Request request, Row row) {
        Bytes path = ElementLeaves.sharePath(request.kind(), request.element().name());
        return Row.dotsOf(
                row.leaves().stream().filter(leaf -> leaf.path().equals(path)).toList());
    }

    private static DotSet gapsOf(DotSet seen) {
        DotSet all = DotSet.EMPTY;
        for (Actor actor : seen.actors()) {
            all = all.union(DotSet.upTo(actor, seen.highest(actor)));
        }
        return all.minus(seen);
    }
}
