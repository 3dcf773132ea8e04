package io.dotkv.cli.collections;

import io.dotkv.cli.api.ExitCode;
import io.dotkv.client.collections.CollectionKeys;
import io.dotkv.client.collections.StoredCollection;
import io.dotkv.client.data.Bytes;
import picocli.CommandLine.Command;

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
public final class SetCommand extends KindCommand<Bytes> {
    @Override
    StoredCollection<Bytes> collection(CollectionKeys<Bytes, Bytes> collections, Bytes key) {
        return collections.set(key);
    }

    @Override
    ElementLine line(Bytes member) {
        return ElementLine.member(member);
    }

    @Command(name = "add", description = "Adds members to a set, and prints how many are new.")
    static final class Add extends WriteMembers {
        @Override
        int run(CollectionKeys<Bytes, Bytes> collections, Bytes key) {
            return show("added", collections.set(key).addAll(bytes(members)));
        }
    }

    @Command(name = "remove", description = "Removes members from a set, and prints how many were there.")
    static final class Remove extends WriteMembers {
        @Override
        int run(CollectionKeys<Bytes, Bytes> collections, Bytes key) {
            return show("removed", collections.set(key).removeAll(bytes(members)));
        }
    }

    @Command(name = "contains", description = "Tells whether a set has a member.")
    static final class Contains extends LookUpMember {
        @Override
        int run(CollectionKeys<Bytes, Bytes> collections, Bytes key) {
            boolean isFound = collections.set(key).contains(Bytes.of(member));
            show("found", isFound);
            return isFound ? ExitCode.OK : ExitCode.NOT_FOUND;
        }
    }

    @Command(name = "size", description = "Prints the number of members of a set.")
    static final class Size extends CountElements {}

    @Command(name = "scan", description = "Lists the members of a set, in an arbitrary order.")
    static final class Elements extends ScanElements {}
}
