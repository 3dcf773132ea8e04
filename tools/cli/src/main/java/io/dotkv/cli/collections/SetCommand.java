package io.dotkv.cli.collections;

import io.dotkv.cli.api.ExitCode;
import io.dotkv.cli.format.GroupCommand;
import io.dotkv.client.collections.CollectionKeys;
import io.dotkv.client.collections.StoredCollection;
import io.dotkv.client.data.Bytes;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** {@code dotkv set}. */
@Command(
        name = "set",
        description = {"Reads and changes sets of any size.", "To write a plain value, use put."},
        subcommands = {
            SetCommand.Add.class,
            SetCommand.Remove.class,
            SetCommand.Contains.class,
            SetCommand.Size.class,
            SetCommand.Elements.class
        })
public final class SetCommand extends GroupCommand {

    @Command(name = "add", description = "Adds members to a set, and prints how many are new.")
    static final class Add extends OnCollection.Write {

        @Parameters(index = "1..*", arity = "1..*", paramLabel = "MEMBER", description = "Up to 1000 members.")
        private List<String> members = new ArrayList<>();

        @Override
        int run(CollectionKeys<Bytes, Bytes> collections, Bytes key) {
            return show("added", collections.set(key).addAll(bytes(members)));
        }
    }

    @Command(name = "remove", description = "Removes members from a set, and prints how many were there.")
    static final class Remove extends OnCollection.Write {

        @Parameters(index = "1..*", arity = "1..*", paramLabel = "MEMBER", description = "Up to 1000 members.")
        private List<String> members = new ArrayList<>();

        @Override
        int run(CollectionKeys<Bytes, Bytes> collections, Bytes key) {
            return show("removed", collections.set(key).removeAll(bytes(members)));
        }
    }

    @Command(name = "contains", description = "Tells whether a set has a member.")
    static final class Contains extends OnCollection.Lookup {

        @Parameters(index = "1", paramLabel = "MEMBER", description = "The member.")
        private String member = "";

        @Override
        int run(CollectionKeys<Bytes, Bytes> collections, Bytes key) {
            boolean isFound = collections.set(key).contains(Bytes.of(member));
            show("found", isFound);
            return isFound ? ExitCode.OK : ExitCode.NOT_FOUND;
        }
    }

    @Command(name = "size", description = "Prints the number of members of a set.")
    static final class Size extends OnCollection {

        @Override
        int run(CollectionKeys<Bytes, Bytes> collections, Bytes key) {
            return show("size", collections.set(key).size());
        }
    }

    @Command(name = "scan", description = "Lists the members of a set, in an arbitrary order.")
    static final class Elements extends ScanElements<Bytes> {

        @Override
        StoredCollection<Bytes> collection(CollectionKeys<Bytes, Bytes> collections, Bytes key) {
            return collections.set(key);
        }

        @Override
        ElementLine line(Bytes member) {
            return ElementLine.member(member);
        }
    }
}
