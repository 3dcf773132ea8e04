package io.dotkv.commands.steps;

import io.dotkv.commands.Command;
import io.dotkv.commands.Reply;
import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.collections.Element;
import io.dotkv.kernel.collections.Kind;

/** The steps that list a whole set or hash. Each step reads a page. */
final class ListingSteps extends Steps {

    private final boolean hasNames;
    private final boolean hasValues;
    private Bytes cursor = Bytes.EMPTY;

    ListingSteps(Command command) {
        super(command);
        this.hasNames = !isVerb("hvals");
        this.hasValues = isVerb("hvals") || isVerb("hgetall");
        shape(isVerb("smembers") ? Reply.Shape.SET : isVerb("hgetall") ? Reply.Shape.MAP : Reply.Shape.ARRAY);
    }

    @Override
    public Command next() {
        return Page.at(command.key(), isVerb("smembers") ? Kind.SET : Kind.HASH, cursor, size, false);
    }

    @Override
    void advance(Reply ofStep) {
        Page page = Page.of(ofStep);
        for (Element element : page.elements()) {
            if (hasNames) {
                collect(Reply.of(element.name()));
            }
            if (hasValues) {
                collect(Reply.of(element.value()));
            }
        }
        cursor = page.next();
        if (page.isLast()) {
            endWithItems();
        }
    }
}
