package io.dotkv.launcher.node;

import static io.dotkv.cli.api.UsageException.refuse;

import io.dotkv.cli.api.HostPortConverter;
import io.dotkv.cli.api.UsageException;
import io.dotkv.discovery.DiscoverySettings;
import io.dotkv.discovery.EtcdAccess;
import io.dotkv.discovery.Seed;
import io.dotkv.net.HostPort;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options by which a node finds its cluster, or forms one. */
final class SeedOptions {
    @Option(
            names = "--seeds",
            split = ",",
            paramLabel = "SEED",
            description = "Nodes to join through: HOST:PORT, dns:NAME:PORT (all A and AAAA records), srv:NAME (SRV "
                    + "records), or etcd:URL/PREFIX, where the nodes register. One node that answers is enough; the "
                    + "node itself may be listed.")
    private List<String> seeds = List.of();

    @Option(
            names = "--expect",
            paramLabel = "NODES",
            description = "Number of nodes that form the cluster; the same on every node. Default: 1 without seeds.")
    private @Nullable Integer expect;

    @Option(
            names = "--join-only",
            fallbackValue = "true",
            description = "Never form a cluster. For nodes that are added to one that exists.")
    private boolean isJoinOnly;

    @Option(
            names = "--dns-server",
            paramLabel = "HOST:PORT",
            converter = HostPortConverter.Reachable.class,
            description = "DNS server for dns: and srv: seeds, such as Consul's 127.0.0.1:8600. "
                    + "Default: that of the system.")
    private @Nullable HostPort dnsServer;

    @Option(
            names = "--etcd-ca",
            paramLabel = "FILE",
            description = "Authorities of etcd's certificate, in PEM. Default: those of Java.")
    private @Nullable Path etcdAuthorities;

    @Option(names = "--etcd-cert", paramLabel = "FILE", description = "Client certificate for etcd, in PEM.")
    private @Nullable Path etcdCertificate;

    @Option(names = "--etcd-key", paramLabel = "FILE", description = "The key of that certificate, in PEM.")
    private @Nullable Path etcdKey;

    @Option(names = "--etcd-user", paramLabel = "NAME", description = "User of etcd.")
    private @Nullable String etcdUser;

    @Option(names = "--etcd-password-file", paramLabel = "FILE", description = "File with the password of that user.")
    private @Nullable Path etcdPassword;

    boolean hasSeeds() {
        return !seeds.isEmpty();
    }

    /** The settings that the options make, or a usage error. */
    NodeSettings.Joining settings(boolean runsCluster) {
        refuse(hasSeeds() && !runsCluster, "--seeds is for the process that runs the cluster layer");
        refuse(expect != null && !runsCluster, "--expect is for the process that runs the cluster layer");
        refuse(
                hasSeeds() && expect == null,
                "--seeds needs --expect, the number of nodes that form the cluster, the same on every node");
        int expected = expect == null ? 1 : expect;
        refuse(expected < 1 || expected > 1000, "--expect takes 1 to 1000 nodes, not " + expected);
        refuse(expected > 1 && !hasSeeds(), "--expect " + expected + " needs --seeds: where are the other nodes?");
        refuse(isJoinOnly && !hasSeeds(), "--join-only needs --seeds: where are the other nodes?");
        DiscoverySettings discovery = new DiscoverySettings(
                seeds.stream().map(SeedOptions::parse).toList(), Optional.ofNullable(dnsServer), etcd());
        refuse(
                expected == 1
                        && hasSeeds()
                        && !isJoinOnly
                        && discovery.discovered().equals(discovery.distinct()),
                "with --expect 1, each node that discovers only itself would form a cluster. Add the address of the "
                        + "first node to --seeds, or give --join-only");
        checkUse(discovery);
        return new NodeSettings.Joining(discovery, expected, isJoinOnly);
    }

    private static Seed parse(String seed) {
        try {
            return Seed.parse(seed.strip());
        } catch (IllegalArgumentException e) {
            throw new UsageException("--seeds: " + e.getMessage());
        }
    }

    private EtcdAccess etcd() {
        refuse((etcdCertificate == null) != (etcdKey == null), "--etcd-cert and --etcd-key need each other");
        refuse((etcdUser == null) != (etcdPassword == null), "--etcd-user and --etcd-password-file need each other");
        refuse(
                etcdUser != null && etcdUser.contains(":"),
                "--etcd-user takes only the name; the password is in --etcd-password-file");
        return new EtcdAccess(
                Optional.ofNullable(etcdAuthorities),
                etcdCertificate == null || etcdKey == null
                        ? Optional.empty()
                        : Optional.of(new EtcdAccess.ClientCertificate(etcdCertificate, etcdKey)),
                etcdUser == null || etcdPassword == null
                        ? Optional.empty()
                        : Optional.of(new EtcdAccess.User(etcdUser, etcdPassword)));
    }

    /** Processes without seeds may share their environment with the one that has them. */
    private void checkUse(DiscoverySettings discovery) {
        if (!hasSeeds()) {
            return;
        }
        refuse(
                dnsServer != null && discovery.discovered().stream().allMatch(seed -> seed instanceof Seed.EtcdPrefix),
                "--dns-server needs a seed dns:NAME:PORT or srv:NAME");
        refuse(etcdUser != null && discovery.inEtcd().isEmpty(), "--etcd-user needs a seed etcd:URL/PREFIX");
        refuse(
                (etcdAuthorities != null || etcdCertificate != null)
                        && (discovery.inEtcd().isEmpty()
                                || !discovery.inEtcd().stream().allMatch(Seed.EtcdPrefix::usesTls)),
                "--etcd-ca and --etcd-cert need seeds in etcd that all begin with etcd:https://");
        try {
            discovery.etcd().check();
        } catch (IOException e) {
            throw new UsageException("the credentials for etcd: " + e.getMessage());
        }
    }
}
