package io.dotkv.cli.collections;

import io.dotkv.client.collections.CollectionKeys;
import io.dotkv.client.collections.StoredCollection;
import io.dotkv.client.collections.StoredList;
import io.dotkv.client.data.Bytes;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code dotkv list}. */
@Command(
        name = "list",
        description = {"Reads and changes lists of any size.", "To list keys, use scan."},
        subcommands = {ListCommand.Push.class, ListCommand.Pop.class, ListCommand.Size.class, ListCommand.Elements.class
        })
public final class ListCommand extends KindCommand<Bytes> {
    @Override
    StoredCollection<Bytes> collection(CollectionKeys<Bytes, Bytes> collections, Bytes key) {
        return collections.list(key);
    }

    @Override
    ElementLine line(Bytes value) {
        return ElementLine.value(value);
    }

    @Command(name = "push", description = "Appends values to a list, and prints its size.")
    static final class Push extends OnCollection.Write {

        @Parameters(index = "1..*", arity = "1..*", paramLabel = "VALUE", description = "Up to 1000 values.")
        private List<String> values = new ArrayList<>();

        @Option(names = "--front", description = "Prepend each value in turn, so that the last one ends up first.")
        private boolean front;

        @Override
        int run(CollectionKeys<Bytes, Bytes> collections, Bytes key) {
            StoredList<Bytes> list = collections.list(key);
            return show("size", front ? list.pushAllFront(bytes(values)) : list.pushAllBack(bytes(values)));
        }
    }

    @Command(name = "pop", description = "Removes and prints the first value of a list. It does not wait for one.")
    static final class Pop extends PopElements {

        @Option(names = "--back", description = "Pop the last value instead.")
        private boolean back;

        @Override
        Stream<ElementLine> pop(CollectionKeys<Bytes, Bytes> collections, Bytes key, int most) {
            StoredList<Bytes> list = collections.list(key);
            return (back ? list.popBack(most) : list.popFront(most)).stream().map(ElementLine::value);
        }
    }

    @Command(name = "size", description = "Prints the number of values of a list.")
    static final class Size extends CountElements {}

    @Command(name = "scan", description = "Lists the values of a list from its front: all, or a range.")
    static final class Elements extends ScanElements.InOrder {}
}
