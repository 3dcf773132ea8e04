package io.dotkv.redis.script;

import com.google.common.base.Ascii;
import io.dotkv.commands.Argument;
import io.dotkv.commands.CommandException;
import io.dotkv.commands.Glob;
import io.dotkv.commands.Reply;
import io.dotkv.commands.rdb.DumpedLibraries;
import io.dotkv.kernel.Bytes;
import io.dotkv.replication.api.FunctionCatalog;
import io.dotkv.replication.api.FunctionCatalog.Declaration;
import io.dotkv.replication.api.FunctionCatalog.Library;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;

/** A catalog as {@code FUNCTION LIST}, {@code DUMP} and {@code STATS} show it. */
final class FunctionReplies {

    private static final Reply ENGINE = Reply.text("LUA");

    private FunctionReplies() {}

    static Reply list(FunctionCatalog catalog, List<Bytes> options) {
        boolean withCode = false;
        Bytes pattern = null;
        for (Iterator<Bytes> words = options.iterator(); words.hasNext(); ) {
            Bytes word = words.next();
            if (!withCode && Argument.option(word).equals("withcode")) {
                withCode = true;
            } else if (pattern == null && Argument.option(word).equals("libraryname")) {
                CommandException.unless(words.hasNext(), "ERR library name argument was not given");
                pattern = lowered(words.next());
            } else {
                throw new CommandException("ERR Unknown argument " + Argument.shown(word));
            }
        }
        List<Reply> listed = new ArrayList<>();
        for (Library library : catalog.libraries()) {
            if (pattern == null || Glob.matches(pattern, lowered(Bytes.utf8(library.name())))) {
                listed.add(describe(library, withCode));
            }
        }
        return Reply.array(listed);
    }

    private static Bytes lowered(Bytes pattern) {
        CommandException.unless(
                pattern.length() <= LibraryCompiler.MAX_NAME_BYTES,
                "ERR the pattern has more than " + LibraryCompiler.MAX_NAME_BYTES + " bytes");
        return Bytes.utf8(Ascii.toLowerCase(new String(pattern.array(), StandardCharsets.UTF_8)));
    }

    private static Reply describe(Library library, boolean withCode) {
        List<Reply> fields = new ArrayList<>(List.of(
                Reply.text("library_name"),
                Reply.text(library.name()),
                Reply.text("engine"),
                ENGINE,
                Reply.text("functions"),
                Reply.array(library.functions().stream()
                        .map(FunctionReplies::describe)
                        .toList())));
        if (withCode) {
            fields.addAll(List.of(Reply.text("library_code"), Reply.of(library.source())));
        }
        return new Reply.Items(Reply.Shape.MAP, fields);
    }

    private static Reply describe(Declaration function) {
        return map(
                Reply.text("name"),
                Reply.text(function.name()),
                Reply.text("description"),
                function.description().isEmpty() ? Reply.NIL : Reply.of(function.description()),
                Reply.text("flags"),
                new Reply.Items(
                        Reply.Shape.SET,
                        function.flags().stream().<Reply>map(Reply.Status::new).toList()));
    }

    static Reply dump(FunctionCatalog catalog) {
        return Reply.of(DumpedLibraries.encode(
                catalog.libraries().stream().map(Library::source).toList()));
    }

    static Reply stats(FunctionCatalog catalog, Reply running) {
        Reply counts = map(
                Reply.text("libraries_count"),
                Reply.of(catalog.libraries().size()),
                Reply.text("functions_count"),
                Reply.of(catalog.functions().size()));
        return map(Reply.text("running_script"), running, Reply.text("engines"), map(ENGINE, counts));
    }

    private static Reply map(Reply... fields) {
        return new Reply.Items(Reply.Shape.MAP, List.of(fields));
    }
}
