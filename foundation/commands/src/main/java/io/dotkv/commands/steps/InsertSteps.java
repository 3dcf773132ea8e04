package io.dotkv.commands.steps;

import io.dotkv.commands.Argument;
import io.dotkv.commands.Command;
import io.dotkv.commands.Reply;
import io.dotkv.commands.verbs.Verbs;
import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.collections.Element;
import io.dotkv.kernel.collections.Kind;
import java.util.List;

/** The steps of {@code LINSERT}. They search the pivot in pages, and the last one inserts the element there. */
final class InsertSteps extends Steps {

    private Bytes cursor = Bytes.EMPTY;

    /** The order and the index of the last element before the pivot, or of the beginning of the list. */
    private Bytes order = Bytes.EMPTY;

    private long index = -1;
    private boolean isFound;

    InsertSteps(Command command) {
        super(command);
    }

    @Override
    public Command next() {
        return isFound
                ? step(Verbs.LINSERT_FROM, command.arguments(), List.of(order, Argument.of(Math.max(0, index))))
                : Page.at(command.key(), Kind.LIST, cursor, size, false);
    }

    @Override
    void advance(Reply ofStep) {
        if (isFound) {
            end(ofStep);
            return;
        }
        Page page = Page.of(ofStep);
        for (Element element : page.elements()) {
            if (element.value().equals(command.arguments().get(1))) {
                isFound = true;
                return;
            }
            order = element.order();
            index++;
        }
        cursor = page.next();
        if (page.isLast()) {
            end(Reply.of(page.size() == 0 ? 0 : -1));
        }
    }
}
