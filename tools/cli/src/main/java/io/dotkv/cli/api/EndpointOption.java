package io.dotkv.cli.api;

import static io.dotkv.cli.api.UsageException.refuse;

import io.dotkv.client.DotKv;
import io.dotkv.client.call.Endpoint;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The option for the nodes to call. */
public final class EndpointOption {
    /** Where {@code dotkv demo} listens. */
    static final String DEFAULT = "localhost:3001,localhost:3002,localhost:3003";

    @Option(
            names = {"-e", "--endpoint"},
            paramLabel = "HOST:PORT[,...]",
            defaultValue = "${env:DOTKV_ENDPOINT:-" + DEFAULT + "}",
            converter = Converter.class,
            description =
                    "Nodes to connect to, tried in this order; also read from DOTKV_ENDPOINT. Default: those of the context, or "
                            + DEFAULT + ".")
    private List<Endpoint> endpoints = List.of();

    @Mixin
    private CredentialOptions credentials = new CredentialOptions();

    private @Nullable DotKv shared;

    /** Has {@link #open} lend this client, which has the same credentials. */
    public void share(DotKv client) {
        shared = client;
    }

    public CredentialOptions credentials() {
        return credentials;
    }

    /** The settings of a client of these endpoints, for {@link Connection#open}. */
    public DotKv.Builder settings(Duration timeout) {
        return Connection.to(endpoints, timeout, credentials.get());
    }

    /** A client that tries these endpoints in their order, each once. */
    public DotKv open(Duration timeout) {
        return shared == null
                ? Connection.open(endpoints, timeout, credentials.get())
                : CommandTraces.ifWanted(shared.borrowed().withTimeout(timeout).at(endpoints), credentials.get());
    }

    /** The endpoints: at least one. */
    public List<Endpoint> all() {
        return endpoints;
    }

    /** The endpoint, where a command needs exactly one. */
    public Endpoint only(String why) {
        refuse(endpoints.size() != 1, why + ": give one --endpoint, not " + endpoints.size());
        return endpoints.getFirst();
    }

    /** Reads what {@code Endpoint.parseAll} reads. */
    static final class Converter implements ITypeConverter<List<Endpoint>> {
        @Override
        public List<Endpoint> convert(String text) {
            try {
                return Endpoint.parseAll(text);
            } catch (IllegalArgumentException refused) {
                throw new picocli.CommandLine.TypeConversionException(refused.getMessage());
            }
        }
    }
}
