package io.dotkv.commands.stream;

import io.dotkv.commands.Allowance;
import io.dotkv.commands.CommandException;
import io.dotkv.commands.Reply;
import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.collections.StreamId;
import io.dotkv.kernel.collections.StreamRecord.Entry;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Makes the parts of one reply about a stream, and keeps them within the limits of a reply. Used by one thread. */
final class StreamReplies {

    private long items;
    private long bytes;

    static Reply id(StreamId id) {
        return Reply.text(id.toString());
    }

    static Reply array(Reply... items) {
        return Reply.array(List.of(items));
    }

    /** The id and the fields of an entry that was counted by {@link #admit}. */
    static Reply of(Entry entry) {
        return array(
                id(entry.id()),
                Reply.array(entry.fields().stream().map(Reply::of).toList()));
    }

    static long bytesOf(Entry entry) {
        return entry.fields().stream().mapToLong(field -> 1L + field.length()).sum();
    }

    /** Counts an entry, and says whether the reply has room for it. The first entry may have any size. */
    boolean admit(Entry entry) {
        return admit(1 + entry.fields().size(), bytesOf(entry));
    }

    private boolean admit(int moreItems, long moreBytes) {
        boolean isFirst = items == 0;
        items += moreItems;
        bytes += moreBytes;
        return isFirst || (items <= Allowance.MAX_ITEMS && bytes <= Allowance.MAX_BYTES);
    }

    /** @throws CommandException if there is no room */
    Reply entry(@Nullable Entry entry) {
        CommandException.unless(entry == null || admit(entry), Allowance.REPLY_TOO_LARGE);
        return entry == null ? Reply.NIL : of(entry);
    }

    Reply entries(Iterable<Entry> walk, long most) {
        List<Reply> entries = new ArrayList<>();
        for (Iterator<Entry> rest = walk.iterator(); entries.size() < most && rest.hasNext(); ) {
            entries.add(entry(rest.next()));
        }
        return Reply.array(entries);
    }

    /** An array whose items count against the limits of the reply. */
    Reply row(Reply... cells) {
        for (Reply cell : cells) {
            CommandException.unless(
                    admit(1, cell instanceof Reply.Bulk(Bytes text) ? text.length() : 0), Allowance.REPLY_TOO_LARGE);
        }
        return array(cells);
    }

    Fields fields() {
        return new Fields();
    }

    final class Fields {
        private final List<Reply> all = new ArrayList<>();

        Fields with(String name, Reply value) {
            all.addAll(((Reply.Items) row(Reply.text(name), value)).items());
            return this;
        }

        Fields with(String name, long number) {
            return with(name, Reply.of(number));
        }

        Fields with(String name, StreamId id) {
            return with(name, id(id));
        }

        Reply map() {
            return new Reply.Items(Reply.Shape.MAP, all);
        }
    }
}
