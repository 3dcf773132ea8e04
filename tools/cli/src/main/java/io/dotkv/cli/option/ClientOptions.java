package io.dotkv.cli.option;

import io.dotkv.cli.api.CredentialOptions;
import io.dotkv.cli.api.EndpointOption;
import io.dotkv.client.DotKv;
import io.dotkv.client.call.Endpoint;
import java.time.Duration;
import java.util.List;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The options of commands that make calls. */
public final class ClientOptions {
    @Mixin
    private EndpointOption endpoint = new EndpointOption();

    @Option(
            names = {"-t", "--timeout"},
            paramLabel = "TIME",
            defaultValue = "5s",
            description = "Total timeout per call, retries included: 500ms, 5s, 2m. Default: ${DEFAULT-VALUE}.")
    private Duration timeout = Duration.ofSeconds(5);

    /** A client that tries the endpoints in their order, each once. */
    public DotKv open() {
        return endpoint.open(timeout);
    }

    public List<Endpoint> endpoints() {
        return endpoint.all();
    }

    public Endpoint only(String why) {
        return endpoint.only(why);
    }

    public Duration timeout() {
        return timeout;
    }

    public CredentialOptions credentials() {
        return endpoint.credentials();
    }
}
