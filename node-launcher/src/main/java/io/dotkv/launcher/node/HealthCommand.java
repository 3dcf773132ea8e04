package io.dotkv.launcher.node;

import static io.dotkv.cli.api.UsageException.refuse;

import io.dotkv.cli.api.Connection;
import io.dotkv.cli.api.ConsoleCommand;
import io.dotkv.cli.api.CredentialOptions;
import io.dotkv.cli.api.DurationConverter;
import io.dotkv.cli.api.ExitCode;
import io.dotkv.cli.api.UsageException;
import io.dotkv.client.DotKv;
import io.dotkv.client.admin.node.NodeHealth;
import io.dotkv.client.call.DotKvException;
import io.dotkv.client.call.Endpoint;
import io.dotkv.client.call.ErrorCode;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code dotkv health}: asks one node whether it serves; for health checks of containers and service managers. */
@Command(
        name = "health",
        description = "Checks whether a node serves requests.",
        exitCodeList = {
            "0:the node serves",
            "2:usage: invalid command line",
            "4:unavailable: the node does not serve, does not answer, or does not run that layer"
        })
public final class HealthCommand extends ConsoleCommand {
    @Option(
            names = {"-e", "--endpoint"},
            paramLabel = "HOST:PORT",
            description = "The node. Default: the first of DOTKV_ENDPOINT, or localhost:3001.")
    private @Nullable String endpoint;

    @Option(
            names = "--service",
            paramLabel = "NAME",
            description = "One layer, such as dotkv.storage.v1.StorageService. Default: the node as a whole.")
    private String service = "";

    @Option(
            names = {"-t", "--timeout"},
            paramLabel = "TIME",
            defaultValue = "3s",
            converter = DurationConverter.class,
            description = "Timeout: 500ms, 3s. Default: ${DEFAULT-VALUE}.")
    private Duration timeout = Duration.ofSeconds(3);

    @Option(names = "--timeout-ms", paramLabel = "MS", description = "The same as a number of milliseconds.")
    private @Nullable Integer timeoutMillis;

    @Mixin
    private CredentialOptions credentials = new CredentialOptions();

    @Override
    public Integer call() {
        Endpoint node = node();
        try (DotKv db = Connection.open(List.of(node), patience(), credentials.get())) {
            NodeHealth status = db.admin().node(node).health(service);
            console.out().println(node + ": " + status);
            return status == NodeHealth.SERVING ? ExitCode.OK : ExitCode.UNAVAILABLE;
        } catch (DotKvException failure) {
            console.say(
                    failure.code() == ErrorCode.NOT_FOUND
                            ? node + " has no layer named " + service
                                    + "; the names are those of the services, such as dotkv.storage.v1.StorageService."
                            : String.valueOf(failure.getMessage()));
            return ExitCode.UNAVAILABLE;
        }
    }

    private Endpoint node() {
        String listed = System.getenv().getOrDefault("DOTKV_ENDPOINT", "");
        try {
            return endpoint != null
                    ? Endpoint.parse(endpoint)
                    : Endpoint.parseAll(listed.isEmpty() ? "localhost:3001" : listed)
                            .getFirst();
        } catch (IllegalArgumentException malformed) {
            throw new UsageException((endpoint == null ? "DOTKV_ENDPOINT: " : "--endpoint: ") + malformed.getMessage());
        }
    }

    private Duration patience() {
        if (timeoutMillis == null) {
            return timeout;
        }
        refuse(timeoutMillis < 1, "--timeout-ms is at least 1");
        return Duration.ofMillis(timeoutMillis);
    }
}
