package io.dotkv.commands.steps;

import io.dotkv.commands.Argument;
import io.dotkv.commands.Command;
import io.dotkv.commands.IndexRange;
import io.dotkv.commands.Reply;
import io.dotkv.commands.string.SubstringVerbs;
import io.dotkv.commands.verbs.StringParts;
import io.dotkv.commands.verbs.Verbs;
import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.types.PagedString;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The steps of a command that returns, counts or searches a range of a string. The first step asks for the length,
 * which gives negative indexes their meaning. Each further step covers a part of the range, whose elements are pages.
 */
final class StringSteps extends Steps {
    private static final Bytes BIT = Bytes.utf8("bit");

    /** The start, the end and the unit of the range, as far as the command gives them. */
    private final List<Bytes> bounds;

    /** The bits of the whole range; null until the length is known. */
    private @Nullable IndexRange bits;

    /** The first bit that no finished step has covered. */
    private long from;

    private byte @Nullable [] content;

    StringSteps(Command command) {
        super(command);
        this.bounds = command.arguments()
                .subList(isVerb("bitpos") ? 1 : 0, command.arguments().size());
    }

    @Override
    public Command next() {
        if (bits == null) {
            return step(Verbs.STRLEN);
        } else if (bits.count() == 0) {
            // The string has shrunk since the command was refused, and each verb has its own rules for an empty range.
            return command;
        }
        long last = endOfStep(bits) - 1;
        return switch (command.verb().name()) {
            case "bitcount" -> step(command.verb(), Argument.of(from), Argument.of(last), BIT);
            case "bitpos" ->
                step(command.verb(), command.arguments().getFirst(), Argument.of(from), Argument.of(last), BIT);
            default -> step(Verbs.GETRANGE, Argument.of(from / Byte.SIZE), Argument.of(last / Byte.SIZE));
        };
    }

    private long endOfStep(IndexRange all) {
        return Math.min(all.first() + all.count(), from + (long) size * PagedString.PAGE_BYTES * Byte.SIZE);
    }

    @Override
    void advance(Reply ofStep) {
        if (bits == null) {
            begin(numberOf(ofStep));
        } else if (bits.count() == 0) {
            end(ofStep);
        } else {
            long to = endOfStep(bits);
            boolean isLast = to == bits.first() + bits.count();
            switch (command.verb().name()) {
                case "bitcount" -> count(numberOf(ofStep), isLast);
                case "bitpos" -> search(numberOf(ofStep), to, isLast);
                default -> copy(bytesOf(ofStep), bits, isLast);
            }
            from = to;
        }
    }

    private void begin(long length) {
        int unitBits = bounds.size() > 2 ? SubstringVerbs.unitBits(bounds.get(2)) : Byte.SIZE;
        IndexRange units = IndexRange.of(
                bounds.isEmpty() ? 0 : Argument.integer(bounds.get(0)),
                bounds.size() < 2 ? -1 : Argument.integer(bounds.get(1)),
                length * Byte.SIZE / unitBits);
        bits = new IndexRange(units.first() * unitBits, units.count() * unitBits);
        from = bits.first();
        if (!isVerb("bitcount") && !isVerb("bitpos")) {
            reserve(units.count());
        }
    }

    private void count(long ofStep, boolean isLast) {
        total += ofStep;
        if (isLast) {
            end(Reply.of(total));
        }
    }

    private void search(long found, long to, boolean isLast) {
        if (found >= 0) {
            end(Reply.of(found));
        } else if (isLast) {
            // If the client gives no end index, the string counts as followed by zeros.
            boolean findsPadding =
                    bounds.size() < 2 && Argument.integer(command.arguments().getFirst()) == 0;
            end(Reply.of(findsPadding ? to : -1));
        }
    }

    private void copy(Bytes part, IndexRange all, boolean isLast) {
        if (part.length() != (endOfStep(all) - from) / Byte.SIZE) {
            end(StringParts.INTERRUPTED);
            return;
        }
        if (content == null) {
            content = new byte[(int) (all.count() / Byte.SIZE)];
        }
        System.arraycopy(part.array(), 0, content, (int) ((from - all.first()) / Byte.SIZE), part.length());
        if (isLast) {
            end(Reply.of(Bytes.wrap(content)));
        }
    }
}
