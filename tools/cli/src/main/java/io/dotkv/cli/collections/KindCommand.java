package io.dotkv.cli.collections;

import io.dotkv.cli.format.GroupCommand;
import io.dotkv.cli.format.PageCursor;
import io.dotkv.client.collections.CollectionKeys;
import io.dotkv.client.collections.ElementRange;
import io.dotkv.client.collections.StoredCollection;
import io.dotkv.client.data.Bytes;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.ParentCommand;

/**
 * The commands of one kind of collection, and the subcommands that several kinds share. A subclass of a shared
 * subcommand gives it the name and help of its kind.
 *
 * @param <E> the type of the elements
 */
abstract class KindCommand<E> extends GroupCommand {
    abstract StoredCollection<E> collection(CollectionKeys<Bytes, Bytes> collections, Bytes key);

    abstract ElementLine line(E element);

    PageCursor<ElementLine> lines(CollectionKeys<Bytes, Bytes> collections, Bytes key, ElementRange range) {
        return PageCursor.of(range, ElementRange::after, collection(collections, key)::page)
                .map(this::line);
    }

    abstract static class CountElements extends OnCollection {
        @ParentCommand
        private @Nullable KindCommand<?> kind;

        @Override
        final int run(CollectionKeys<Bytes, Bytes> collections, Bytes key) {
            return show(
                    "size",
                    Objects.requireNonNull(kind).collection(collections, key).size());
        }
    }

    abstract static class WriteMembers extends OnCollection.Write {
        @Parameters(index = "1..*", arity = "1..*", paramLabel = "MEMBER", description = "Up to 1000 members.")
        List<String> members = new ArrayList<>();
    }

    abstract static class LookUpMember extends OnCollection.Lookup {
        @Parameters(index = "1", paramLabel = "MEMBER", description = "The member.")
        String member = "";
    }
}
