package io.dotkv.launcher.node;

import static io.dotkv.cli.api.UsageException.refuse;

import io.dotkv.cli.api.UsageException;
import io.dotkv.demo.DemoLink;
import java.io.IOException;
import java.net.InetAddress;
import java.nio.file.Path;
import java.util.Optional;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The option by which a demo gives its nodes the controls. It is hidden, so only the command line can have it. */
final class DemoOption {
    @Option(names = "--demo-link", paramLabel = "FILE", hidden = true, description = "Set by dotkv demo.")
    private @Nullable Path file;

    Optional<Path> file() {
        return Optional.ofNullable(file);
    }

    /** A usage error, unless the node is one that a demo can have. */
    void check(NodeSettings settings) {
        if (file == null) {
            return;
        }
        InetAddress address = settings.listen().socketAddress().getAddress();
        refuse(
                address == null
                        || !address.isLoopbackAddress()
                        || settings.security().certs().isPresent(),
                "--demo-link is only for a node that listens on the loopback address, without --certs");
        try {
            refuse(
                    !settings.parentPid()
                            .equals(OptionalLong.of(DemoLink.read(file).pid())),
                    "--demo-link needs the --parent-pid of the demo that wrote " + file);
        } catch (IOException e) {
            throw new UsageException("--demo-link: " + file + " is not the file of a running demo");
        }
    }
}
