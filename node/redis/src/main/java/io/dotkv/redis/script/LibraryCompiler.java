package io.dotkv.redis.script;

import com.google.common.base.Ascii;
import com.google.common.base.CharMatcher;
import com.google.common.base.Splitter;
import io.dotkv.commands.CommandException;
import io.dotkv.commands.Reply;
import io.dotkv.kernel.Bytes;
import io.dotkv.redis.database.Errors;
import io.dotkv.redis.session.Session;
import io.dotkv.replication.api.FunctionCatalog;
import io.dotkv.replication.api.FunctionCatalog.Declaration;
import io.dotkv.replication.api.FunctionCatalog.Library;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/** Makes libraries of their sources: it reads the first line of each, and runs the rest to learn the functions. */
final class LibraryCompiler {

    static final int MAX_NAME_BYTES = 256;

    /** The memory of a word of a declaration, beside its bytes. */
    private static final int WORD_BYTES = 32;

    private static final String NAME = "name=";
    private static final String TIMEOUT = "ERR FUNCTION LOAD timeout";

    /** After this time, no further library of one request is begun. */
    private static final long TOTAL_NANOS = TimeUnit.SECONDS.toNanos(30);

    private LibraryCompiler() {}

    /** The stage completes on the scheduler of the session, or fails with a {@link CommandException}. */
    static CompletionStage<FunctionCatalog> compile(ScriptRunner runner, Session session, List<Bytes> sources) {
        long beganNanos = session.nowNanos();
        CompletionStage<FunctionCatalog> all = CompletableFuture.completedFuture(FunctionCatalog.EMPTY);
        for (Bytes source : sources) {
            all = all.thenCompose(before -> {
                String name = nameOf(source);
                CommandException.unless(!before.has(name), "ERR Library '" + name + "' already exists");
                CommandException.unless(session.nowNanos() - beganNanos < TOTAL_NANOS, TIMEOUT);
                return runner.compile(session, LuaScript.ofLibrary(source))
                        .thenApply(
                                reply -> new FunctionCatalog(List.of(new Library(name, source, declarations(reply)))))
                        .thenApplyAsync(one -> FunctionStore.checked(before.with(one)), session.scheduler()::execute);
            });
        }
        return all;
    }

    private static String nameOf(Bytes source) {
        CommandException.unless(
                source.length() <= ScriptLimits.MAX_SOURCE_BYTES,
                "ERR a library has at most " + ScriptLimits.MAX_SOURCE_BYTES + " bytes");
        String text = text(source);
        CommandException.unless(
                !text.startsWith("\uFEFF") && !text.startsWith("\uFFFD\uFFFD"),
                "ERR Missing library metadata: save the library as UTF-8 without a byte order mark");
        CommandException.unless(text.startsWith("#!"), "ERR Missing library metadata");
        CommandException.unless(text.contains("\n"), "ERR Invalid library metadata");
        List<String> words = Splitter.on(CharMatcher.whitespace())
                .omitEmptyStrings()
                .splitToList(text.substring(0, text.indexOf('\n')));
        String name = null;
        for (String word : words.subList(1, words.size())) {
            CommandException.unless(
                    Ascii.toLowerCase(word).startsWith(NAME), "ERR Invalid metadata value given: " + word);
            CommandException.unless(name == null, "ERR Invalid metadata value, name argument was given multiple times");
            name = word.substring(NAME.length()).replaceFirst("^([\"'])(.*)\\1$", "$2");
        }
        if (name == null) {
            throw new CommandException("ERR Library name was not given");
        }
        CommandException.unless(
                name.matches("\\w+"),
                "ERR Library names can only contain letters, numbers, or underscores(_) "
                        + "and must be at least one character long");
        CommandException.unless(
                name.length() <= MAX_NAME_BYTES, "ERR The name of a library has at most " + MAX_NAME_BYTES + " bytes");
        String engine = words.getFirst().substring(2);
        CommandException.unless(engine.equalsIgnoreCase("lua"), "ERR Engine '" + engine + "' not found");
        return name;
    }

    /** Reads what {@code registry.lua} has collected. */
    private static List<Declaration> declarations(Reply reply) {
        CommandException.unless(!Errors.hasCode(reply, ScriptBudget.COMPUTED_TOO_LONG), TIMEOUT);
        List<List<Bytes>> declared = items(Errors.orThrow(reply))
                .map(each ->
                        items(each).map(word -> ((Reply.Bulk) word).bytes()).toList())
                .toList();
        long bytes = declared.stream()
                .flatMap(List::stream)
                .mapToLong(word -> WORD_BYTES + word.length())
                .sum();
        CommandException.unless(bytes <= 2L * FunctionCatalog.MAX_BYTES, "ERR " + FunctionCatalog.TOO_LARGE);
        return declared.stream()
                .map(words -> new Declaration(
                        text(words.getFirst()),
                        words.get(1),
                        words.stream().skip(2).map(LibraryCompiler::text).toList()))
                .toList();
    }

    private static Stream<Reply> items(Reply array) {
        return ((Reply.Items) array).items().stream();
    }

    private static String text(Bytes word) {
        return new String(word.array(), StandardCharsets.UTF_8);
    }
}
