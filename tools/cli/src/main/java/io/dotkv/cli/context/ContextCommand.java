package io.dotkv.cli.context;

import static io.dotkv.cli.api.UsageException.refuse;

import io.dotkv.cli.api.ConsoleCommand;
import io.dotkv.cli.api.ExitCode;
import io.dotkv.cli.api.FileErrors;
import io.dotkv.cli.api.Json;
import io.dotkv.cli.api.Mixins;
import io.dotkv.cli.api.Table;
import io.dotkv.cli.api.UsageException;
import io.dotkv.cli.format.GroupCommand;
import io.dotkv.cli.option.OutputOption;
import io.dotkv.client.call.Endpoint;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code dotkv context}. */
@Command(
        name = "context",
        description = {
            "Keeps the endpoints and credentials of clusters under names.",
            "A command without --endpoint and DOTKV_ENDPOINT uses the context of DOTKV_CONTEXT, or the current one."
                    + " \"dotkv --context NAME COMMAND\" chooses one for a single command."
        },
        subcommands = {
            ContextCommand.AddContextCommand.class,
            ContextCommand.UseContextCommand.class,
            ContextCommand.ListContextsCommand.class,
            ContextCommand.ShowContextCommand.class,
            ContextCommand.RemoveContextCommand.class
        })
public final class ContextCommand extends GroupCommand {
    /** The label of parameters that name a stored context. */
    public static final String STORED_NAME = "CONTEXT_NAME";

    @Command(
            exitCodeList = {
                ExitCode.LINE_OK,
                "2:usage: invalid command line, or no such context",
                ExitCode.LINE_INTERNAL
            })
    public abstract static class StoreCommand extends ConsoleCommand {
        @Spec
        private CommandSpec command = CommandSpec.create();

        @Nullable
        String changed;

        @Override
        public final Integer call() throws IOException {
            run(new ContextStore(console));
            return ExitCode.OK;
        }

        /** Whether it has stored or removed this context. */
        public final boolean hasChanged(String context) {
            return context.equals(changed);
        }

        abstract void run(ContextStore store) throws IOException;

        final Optional<String> selected(ContextStore store) {
            return Mixins.find(command.root(), ContextOption.class)
                    .orElseThrow()
                    .selected(store);
        }

        /** Says so if commands do not go to the current context. */
        final void warnOfVariables() {
            for (String variable : List.of("DOTKV_ENDPOINT", ContextStore.VARIABLE)) {
                console.variable(variable)
                        .ifPresent(value -> console.say(variable + "=" + value + " goes before the current context."));
            }
        }
    }

    @Command(name = "add", description = "Stores a context. It keeps the paths of credentials, and no secrets.")
    static final class AddContextCommand extends StoreCommand {
        @Parameters(index = "0", paramLabel = "NAME", description = "The name of the context, such as prod.")
        private String name = "";

        @Option(
                names = {"-e", "--endpoint"},
                required = true,
                paramLabel = "HOST:PORT[,...]",
                description = "Nodes to connect to, tried in this order.")
        private String endpoints = "";

        @Option(
                names = "--certs",
                paramLabel = "FOLDER",
                description = "Use TLS, with ca.crt and optionally tls.crt and tls.key of this folder.")
        private @Nullable Path certs;

        @Option(names = "--token-file", paramLabel = "FILE", description = "File with a token or JWT.")
        private @Nullable Path tokenFile;

        @Option(names = "--password-file", paramLabel = "FILE", description = "File with the password of the nodes.")
        private @Nullable Path passwordFile;

        @Option(names = "--replace", description = "Replace a context of this name.")
        private boolean replaces;

        @Override
        void run(ContextStore store) throws IOException {
            refuse(
                    tokenFile != null && certs == null,
                    "a token is sent over TLS only; add --certs with the folder of ca.crt");
            if (certs != null) {
                FileErrors.reading(certs.resolve("ca.crt")).ifPresent(why -> refuse(true, "--certs: " + why));
            }
            // Not named, since it may be a token that was given by mistake.
            refuse(tokenFile != null && !Files.isRegularFile(tokenFile), "--token-file must name a file that exists");
            refuse(
                    passwordFile != null && !Files.isRegularFile(passwordFile),
                    "--password-file must name a file that exists");
            store.write(
                    new NamedContext(name, endpoints(), absolute(certs), absolute(tokenFile), absolute(passwordFile)),
                    replaces);
            changed = name;
            console.out().println("The context " + name + " is stored. \"dotkv context use " + name + "\" selects it.");
        }

        private List<Endpoint> endpoints() {
            try {
                return Endpoint.parseAll(endpoints);
            } catch (IllegalArgumentException malformed) {
                throw new UsageException("--endpoint: " + malformed.getMessage());
            }
        }

        /** Links are not resolved: renewal may point them elsewhere. */
        private static Optional<Path> absolute(@Nullable Path path) {
            return Optional.ofNullable(path).map(Path::toAbsolutePath);
        }
    }

    /** {@code dotkv context use}. */
    @Command(name = "use", description = "Makes a context the current one, for all terminals of this user.")
    public static final class UseContextCommand extends StoreCommand {
        @Parameters(index = "0", paramLabel = STORED_NAME, description = "The name of a context, or none.")
        private String name = "";

        private boolean isDone;

        /** The name that is in use now, if the command has run. */
        public Optional<String> used() {
            return isDone ? Optional.of(name) : Optional.empty();
        }

        @Override
        void run(ContextStore store) throws IOException {
            store.use(name);
            isDone = true;
            console.out()
                    .println(
                            name.equals(ContextStore.NONE)
                                    ? "There is no current context."
                                    : "The current context is " + name + " ("
                                            + store.read(name).endpointList() + ").");
            warnOfVariables();
        }
    }

    @Command(
            name = "list",
            description = "Lists the contexts, and marks the one that commands use.",
            footer = "%n--output raw prints the names.")
    static final class ListContextsCommand extends StoreCommand {
        @Mixin
        private OutputOption output = new OutputOption();

        @Override
        void run(ContextStore store) throws IOException {
            List<NamedContext> contexts = new ArrayList<>();
            for (String name : store.names()) {
                try {
                    contexts.add(store.read(name));
                } catch (UsageException invalid) {
                    console.say(String.valueOf(invalid.getMessage()));
                }
            }
            String selected = selected(store).orElse("");
            switch (output.form()) {
                case RAW -> contexts.forEach(context -> console.out().println(context.name()));
                case JSON -> {
                    List<?> all = contexts.stream()
                            .map(context -> json(context, selected))
                            .toList();
                    console.out().println(Json.of((Object) Map.of("contexts", all)));
                }
                case TABLE -> {
                    Table table = new Table().row("", "NAME", "ENDPOINTS", "CREDENTIALS");
                    contexts.forEach(context -> table.row(
                            context.name().equals(selected) ? "*" : "",
                            context.name(),
                            context.endpointList(),
                            context.credentials()));
                    table.printTo(console.out());
                }
            }
            warnOfVariables();
        }
    }

    @Command(name = "show", description = "Shows a context.", footer = "%n--output raw prints its endpoints.")
    static final class ShowContextCommand extends StoreCommand {
        @Parameters(
                arity = "0..1",
                paramLabel = STORED_NAME,
                description = "The name of a context. Default: the one that commands use.")
        private @Nullable String name;

        @Mixin
        private OutputOption output = new OutputOption();

        @Override
        void run(ContextStore store) {
            NamedContext context = store.read(Optional.ofNullable(name)
                    .or(() -> selected(store))
                    .orElseThrow(() -> new UsageException("there is no current context; give a name")));
            switch (output.form()) {
                case RAW -> console.out().println(context.endpointList());
                case JSON ->
                    console.out().println(Json.of((Object)
                            json(context, selected(store).orElse(""))));
                case TABLE ->
                    new Table()
                            .row("name", context.name())
                            .row("endpoints", context.endpointList())
                            .row("certs", context.certs().map(Path::toString).orElse("none"))
                            .row(
                                    "token file",
                                    context.tokenFile().map(Path::toString).orElse("none"))
                            .row(
                                    "password file",
                                    context.passwordFile().map(Path::toString).orElse("none"))
                            .printTo(console.out());
            }
        }
    }

    @Command(name = "remove", description = "Removes a context. The files of its credentials stay.")
    static final class RemoveContextCommand extends StoreCommand {
        @Parameters(index = "0", paramLabel = STORED_NAME, description = "The name of a context.")
        private String name = "";

        @Override
        void run(ContextStore store) throws IOException {
            boolean isCurrent = store.current().equals(Optional.of(name));
            store.remove(name);
            changed = name;
            console.out()
                    .println("The context " + name + " is removed."
                            + (isCurrent ? " There is no current context." : ""));
        }
    }

    private static Map<String, Object> json(NamedContext context, String selected) {
        Map<String, Object> json = new LinkedHashMap<>();
        json.put("name", context.name());
        json.put("selected", context.name().equals(selected));
        json.put(
                "endpoints",
                context.endpoints().stream().map(Endpoint::toString).toList());
        json.put("certs", context.certs().map(Path::toString).orElse(""));
        json.put("tokenFile", context.tokenFile().map(Path::toString).orElse(""));
        context.passwordFile().ifPresent(file -> json.put("passwordFile", file.toString()));
        return json;
    }
}
