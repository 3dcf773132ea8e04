package io.dotkv.commands.steps;

import io.dotkv.commands.Command;
import io.dotkv.commands.Reply;
import io.dotkv.commands.list.ListSearch;
import io.dotkv.commands.verbs.Verbs;
import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.collections.Element;
import io.dotkv.kernel.collections.Kind;
import java.util.ArrayList;
import java.util.List;

/** The steps of {@code LPOS} and {@code LREM}, which read the list in pages. {@code LREM} removes after each page. */
final class SearchSteps extends Steps {

    private final ListSearch search;

    /**
     * The names (unique ids, not values) of the list elements that the next step removes; empty if the next step reads.
     */
    private final List<Bytes> hits = new ArrayList<>();

    private Bytes cursor = Bytes.EMPTY;
    private boolean hasReadAll;

    SearchSteps(Command command) {
        super(command);
        this.search = isVerb("lrem")
                ? ListSearch.ofRemoval(command.arguments())
                : ListSearch.ofPositions(command.arguments());
    }

    @Override
    public Command next() {
        return hits.isEmpty()
                ? Page.at(command.key(), Kind.LIST, cursor, size, search.isReverse())
                : step(Verbs.REMOVE, List.of(Bytes.utf8(Kind.LIST.name())), hits);
    }

    @Override
    void advance(Reply ofStep) {
        if (hits.isEmpty()) {
            read(Page.of(ofStep));
        } else {
            total += numberOf(ofStep);
            hits.clear();
        }
        if (!hasReadAll || !hits.isEmpty()) {
            return;
        } else if (isVerb("lrem")) {
            end(Reply.of(total));
        } else if (!search.isForOneIndex()) {
            endWithItems();
        } else if (reply() == null) {
            end(Reply.NIL);
        }
    }

    private void read(Page page) {
        for (Element element : page.elements()) {
            if (search.isOver() || !search.hits(element)) {
                continue;
            }
            if (isVerb("lrem")) {
                hits.add(element.name());
            } else if (search.isForOneIndex()) {
                end(Reply.of(search.indexIn(page.size())));
            } else {
                collect(Reply.of(search.indexIn(page.size())));
            }
        }
        cursor = page.next();
        hasReadAll = page.isLast() || search.isOver();
    }
}
