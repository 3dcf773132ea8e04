package io.dotkv.commands.steps;

import io.dotkv.commands.Argument;
import io.dotkv.commands.Command;
import io.dotkv.commands.Reply;
import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.collections.Element;
import io.dotkv.kernel.collections.Kind;
import java.util.List;
import java.util.SplittableRandom;

/**
 * The steps of {@code SRANDMEMBER}, {@code HRANDFIELD} and {@code ZRANDMEMBER}. With a negative count, the picks may
 * repeat, so each step is the same command for fewer of them. Otherwise each step reads a page, and keeps a sample.
 *
 * <p>Source: Knuth, <i>The Art of Computer Programming</i>, 3.4.2, algorithm S.
 */
final class PickSteps extends Steps {

    /** Each repeating pick reserves this much at once, so that a count which cannot fit is refused quickly. */
    private static final int PICK_BYTES = 8;

    private final Kind kind;
    private final boolean mayRepeat;
    private final List<Bytes> option;
    private final SplittableRandom random;
    private long wanted;
    private long passed;
    private Bytes cursor = Bytes.EMPTY;

    PickSteps(Command command, long seed) {
        super(command);
        long count = Argument.signedCount(command.arguments().getFirst());
        this.kind = isVerb("srandmember") ? Kind.SET : isVerb("hrandfield") ? Kind.HASH : Kind.SORTED_SET;
        this.mayRepeat = count < 0;
        this.option = command.arguments().subList(1, command.arguments().size());
        this.random = new SplittableRandom(seed);
        this.wanted = Math.abs(count);
        shape(option.isEmpty() ? Reply.Shape.ARRAY : Reply.Shape.PAIRS);
        reserve(mayRepeat ? Math.min(wanted, Integer.MAX_VALUE) * PICK_BYTES : 0);
    }

    @Override
    public Command next() {
        return mayRepeat
                ? step(command.verb(), List.of(Argument.of(-Math.min(size, wanted))), option)
                : Page.at(command.key(), kind, cursor, size, false);
    }

    @Override
    void advance(Reply ofStep) {
        boolean hasMore;
        if (mayRepeat) {
            int picked = collectAll(ofStep);
            wanted -= picked;
            hasMore = picked > 0;
        } else {
            Page page = Page.of(ofStep);
            page.elements().forEach(element -> sample(element, page.size()));
            cursor = page.next();
            hasMore = !page.isLast();
        }
        if (wanted == 0 || !hasMore) {
            endWithItems();
        }
    }

    private void sample(Element element, long elements) {
        if (random.nextLong(Math.max(1, elements - passed++)) < wanted) {
            wanted--;
            collect(Reply.of(element.name()));
            if (!option.isEmpty()) {
                collect(kind == Kind.HASH ? Reply.of(element.value()) : new Reply.Real(element.score()));
            }
        }
    }
}
