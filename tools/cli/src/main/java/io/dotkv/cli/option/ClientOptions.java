package io.dotkv.cli.option;

import io.dotkv.cli.api.CredentialOptions;
import io.dotkv.cli.api.EndpointOption;
import io.dotkv.client.internal.Client;
import io.dotkv.client.internal.Credentials;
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

    public Client open() {
        return new Client(endpoint.all(), timeout, credentials().read());
    }

    public Client openOne(Endpoint only) {
        return new Client(List.of(only), timeout, credentials().read());
    }

    public Endpoint only(String why) {
        return endpoint.only(why);
    }

    public Duration timeout() {
        return timeout;
    }

    /** A client with other credentials than those of the options. */
    public Client openWith(Credentials other) {
        return new Client(endpoint.all(), timeout, other);
    }

    public CredentialOptions credentials() {
        return endpoint.credentials();
    }
}
