package io.dotkv.launcher.node;

import io.dotkv.cli.api.HostPortConverter;
import io.dotkv.cli.api.UsageException;
import io.dotkv.net.HostPort;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options of a node for the shard port. */
final class ShardOptions {

    @Option(
            names = "--redis-shards",
            paramLabel = "HOST:PORT",
            converter = HostPortConverter.class,
            description = "Serve a second Redis port, which sends clients in cluster mode to the home of each slot. "
                    + "It needs --redis. Give it to all nodes. Default: off.")
    private @Nullable HostPort listen;

    @Option(
            names = "--redis-shards-advertise",
            paramLabel = "HOST:PORT",
            converter = HostPortConverter.class,
            description = "Address of that port that clients are told. Default: that of --redis-shards, with the host "
                    + "of --advertise in place of a wildcard.")
    private @Nullable HostPort advertise;

    /** @param advertised where clients reach the port, if the operator has said that */
    record ShardAddresses(HostPort listen, Optional<HostPort> advertised) {}

    /** @param first the address of {@code --redis} */
    Optional<ShardAddresses> settings(@Nullable HostPort first, SecurityOptions security) {
        if (listen == null) {
            return Optional.empty();
        }
        UsageException.refuse(first == null, "--redis-shards needs --redis");
        UsageException.refuse(
                listen.port() != 0 && listen.equals(first), "--redis-shards needs another port than --redis");
        UsageException.refuse(
                advertise != null && (advertise.isWildcard() || advertise.port() == 0),
                "--redis-shards-advertise needs a host and a port that clients can reach");
        security.requireProtected("--redis-shards", listen);
        return Optional.of(new ShardAddresses(listen, Optional.ofNullable(advertise)));
    }
}
