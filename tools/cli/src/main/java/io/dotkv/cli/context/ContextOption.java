package io.dotkv.cli.context;

import static io.dotkv.cli.api.UsageException.refuse;

import io.dotkv.cli.api.Console;
import io.dotkv.cli.api.CredentialOptions;
import io.dotkv.cli.api.EndpointOption;
import io.dotkv.cli.api.Mixins;
import io.dotkv.cli.api.UsageException;
import io.dotkv.client.call.Endpoint;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.ParseResult;

/**
 * {@code dotkv --context}: fills in the endpoints and credentials that a parsed command lacks.
 *
 * <p>Options go before variables, and variables before a context; {@code --context} is itself an option. Credentials of
 * a context go only to its own endpoints. The option stands before the command, because behind {@code get}, {@code put}
 * and {@code delete} it is the causal context of a key.
 */
public final class ContextOption {
    /** The commands that say where they go, because they can destroy data or lock people out. */
    private static final Set<String> DESTRUCTIVE = Set.of(
            "delete",
            "expire",
            "collection delete",
            "collection expire",
            "strict delete",
            "strict expire",
            "strict batch",
            "load",
            "import",
            "restore",
            "bench",
            "node-config set",
            "cluster leave",
            "cluster remove",
            "cluster give-up",
            "cluster replicas",
            "cluster rebalance",
            "cluster set",
            "cluster database",
            "security enable",
            "cert revoke",
            "user delete",
            "role revoke",
            "token revoke");

    @Option(
            names = "--context",
            paramLabel = "NAME",
            description = "Use the endpoints and credentials of this context, or of none: dotkv --context prod get KEY."
                    + " Default: DOTKV_CONTEXT, or the current context.")
    private @Nullable String named;

    private @Nullable CommandTarget ofShell;
    private Optional<String> applied = Optional.empty();

    /** Has the command go to this target, as if {@code --context} named it. */
    public void setDefault(CommandTarget target) {
        ofShell = target;
    }

    /** The context of commands that name none. */
    Optional<String> selected(ContextStore store) {
        return ofShell == null ? store.selected() : ofShell.context();
    }

    /** The context that the command has got. */
    public Optional<String> applied() {
        return applied;
    }

    /** Completes the options of the command that is about to run. */
    public void apply(ParseResult parsed, Console console) {
        ParseResult command = parsed;
        boolean wantsHelp = command.isUsageHelpRequested() || command.isVersionHelpRequested();
        while (command.hasSubcommand()) {
            command = command.subcommand();
            wantsHelp |= command.isUsageHelpRequested() || command.isVersionHelpRequested();
        }
        try {
            if (!wantsHelp) {
                complete(command, console);
            }
        } catch (UsageException wrong) {
            throw new ParameterException(command.commandSpec().commandLine(), String.valueOf(wrong.getMessage()));
        }
    }

    private void complete(ParseResult command, Console console) {
        Optional<CredentialOptions> credentials = Mixins.find(command.commandSpec(), CredentialOptions.class);
        if (credentials.isEmpty()) {
            refuse(named != null, "--context is for commands that call a node, such as put and get");
            return;
        }
        ContextStore store = new ContextStore(console);
        String causal = command.matchedOptionValue("--context", "");
        refuse(
                store.has(causal),
                "behind the command, --context is the causal context of a key. To choose the cluster, write: dotkv"
                        + " --context " + causal + " " + nameOf(command.commandSpec()) + " …");
        target(command, console, store).ifPresent(target -> send(command, console, target, credentials.get()));
    }

    /** The current context is not even read for a command with an endpoint, or for the check of a node's health. */
    private Optional<CommandTarget> target(ParseResult command, Console console, ContextStore store) {
        if (named != null) {
            return named.equals(ContextStore.NONE) ? Optional.empty() : Optional.of(store.target(named));
        } else if (ofShell != null) {
            return Optional.of(ofShell);
        }
        boolean staysAway =
                Mixins.find(command.commandSpec(), EndpointOption.class).isEmpty()
                        || console.variable("DOTKV_ENDPOINT").isPresent()
                        || (command.hasMatchedOption("--endpoint")
                                && console.variable(ContextStore.VARIABLE).isEmpty());
        return staysAway ? Optional.empty() : store.selected().map(store::target);
    }

    private void send(ParseResult command, Console console, CommandTarget target, CredentialOptions credentials) {
        Optional<EndpointOption> several = Mixins.find(command.commandSpec(), EndpointOption.class);
        OptionSpec option = command.commandSpec().findOption("--endpoint");
        if (!command.hasMatchedOption(option)) {
            var _ = option.setValue(
                    several.isPresent()
                            ? target.endpoints()
                            : target.endpoints().getFirst().toString());
        }
        List<String> endpoints =
                several.map(each -> texts(each.all())).orElseGet(() -> List.of(option.<String>getValue()));
        if (!texts(target.endpoints()).containsAll(endpoints)) {
            if ((target.credentials().hasCerts() && !credentials.hasCerts())
                    || (target.credentials().hasPasswordFile() && !credentials.hasPasswordFile())) {
                console.say("--endpoint names other nodes than "
                        + target.context().map(name -> "the context " + name).orElse("the shell")
                        + ", whose credentials are not used.");
            }
            return;
        }
        boolean hasCerts = isGiven(command, console, "--certs", "DOTKV_CERTS");
        boolean hasSecret = isGiven(command, console, "--token-file", "DOTKV_TOKEN_FILE", "DOTKV_TOKEN")
                || isGiven(command, console, "--password-file", "DOTKV_PASSWORD_FILE", "DOTKV_PASSWORD");
        if (!hasCerts) {
            credentials.useCertsOf(target.credentials());
        }
        if (!hasSecret) {
            credentials.useSecretsOf(target.credentials());
        }
        if (!hasCerts && !hasSecret) {
            several.ifPresent(each -> target.client().ifPresent(each::share));
        }
        applied = target.context();
        if (applied.isPresent() && DESTRUCTIVE.contains(nameOf(command.commandSpec()))) {
            console.say("using the context " + applied.get() + " (" + String.join(",", endpoints) + ").");
        }
    }

    /** Whether something is given in a way that goes before the target. */
    private boolean isGiven(ParseResult command, Console console, String option, String... variables) {
        return command.hasMatchedOption(option)
                || (named == null
                        && ofShell == null
                        && Stream.of(variables)
                                .anyMatch(name -> console.variable(name).isPresent()));
    }

    private static List<String> texts(List<Endpoint> endpoints) {
        return endpoints.stream().map(Endpoint::toString).toList();
    }

    private static String nameOf(CommandSpec command) {
        return command.qualifiedName().substring(command.root().name().length() + 1);
    }
}
