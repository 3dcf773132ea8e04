package io.dotkv.launcher.node;

import static io.dotkv.cli.api.UsageException.refuse;

import io.dotkv.cli.api.FileErrors;
import io.dotkv.cli.api.UsageException;
import io.dotkv.net.HostPort;
import io.dotkv.security.NodeSecurity;
import io.dotkv.server.connection.FileLimits;
import io.dotkv.storage.api.engine.EngineException;
import io.dotkv.storage.identity.FileIdentityStore;
import java.io.IOException;
import java.net.InetAddress;
import java.net.NetworkInterface;
import java.net.SocketException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/**
 * {@code dotkv node --check}: finds what would fail the start of a node whose options are valid. It only reads, takes
 * no lock and opens no port, so it works beside the running node.
 */
final class NodeCheck {
    private NodeCheck() {}

    /** What the node would do, for the operator; or a usage error. */
    static String report(NodeSettings settings) {
        checkAddresses(settings);
        refuse(
                FileLimits.ofProcess().total() < FileLimits.LEAST,
                "a node needs to open " + FileLimits.LEAST + " files. Raise ulimit -n");
        checkFolder("--data", settings.data());
        settings.security().auditFolder().ifPresent(folder -> checkFolder("--audit-log", folder));
        try {
            DataFolder.check(settings);
            if (settings.runs(Service.STORAGE)) {
                var _ = new FileIdentityStore(NodeSettings.identityIn(settings.data()), false).load();
            }
            NodeSecurity.check(settings.security(), settings.data());
        } catch (IOException | EngineException e) {
            throw new UsageException(
                    "node " + settings.name() + " cannot start: " + e.getMessage() + FileErrors.behind(e));
        }
        return "The options are valid. Node " + settings.name() + " would listen on " + settings.listen()
                + ", store in " + settings.data().toAbsolutePath() + ", and use " + settings.memory() + ".";
    }

    private static void checkAddresses(NodeSettings settings) {
        Map<String, HostPort> addresses = new LinkedHashMap<>();
        addresses.put("--listen", settings.listen());
        settings.metrics().listen().ifPresent(metrics -> addresses.put("--metrics", metrics));
        settings.redis().ifPresent(redis -> addresses.putAll(redis.addresses()));
        List<String> before = new ArrayList<>();
        addresses.forEach((option, address) -> {
            checkHost(option, address);
            before.forEach(other -> refuse(
                    overlap(address, Objects.requireNonNull(addresses.get(other))),
                    option + " and " + other + " have the same port"));
            before.add(option);
        });
    }

    private static boolean overlap(HostPort one, HostPort other) {
        return one.port() != 0
                && one.port() == other.port()
                && (one.isWildcard()
                        || other.isWildcard()
                        || one.socketAddress().equals(other.socketAddress()));
    }

    private static void checkHost(String option, HostPort address) {
        refuse(
                address.socketAddress().isUnresolved(),
                option + ": the host name " + address.host() + " cannot be resolved");
        refuse(
                !isOwn(address.socketAddress().getAddress()),
                option + ": " + address.host() + " is no address of this machine");
    }

    private static boolean isOwn(InetAddress address) {
        try {
            return address.isAnyLocalAddress()
                    || address.isLoopbackAddress()
                    || NetworkInterface.getByInetAddress(address) != null;
        } catch (SocketException unknown) {
            return true;
        }
    }

    /** A node makes the folders that are missing. */
    private static void checkFolder(String option, Path folder) {
        Path existing = folder.toAbsolutePath();
        while (!Files.exists(existing) && existing.getParent() != null) {
            existing = existing.getParent();
        }
        refuse(!Files.isDirectory(existing), option + ": " + existing + " is not a folder");
        refuse(!Files.isWritable(existing), option + ": this user may not write in " + existing);
    }
}
