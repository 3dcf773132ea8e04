package io.dotkv.launcher.node;

import io.dotkv.cli.api.UsageException;
import io.dotkv.http.SiteCheck;
import java.util.List;
import picocli.CommandLine.Option;

/** The options of a node for HTTP on its port. */
final class HttpOptions {

    @Option(
            names = "--http-hosts",
            paramLabel = "NAME",
            split = ",",
            description = "Further host names under which the node answers HTTP without TLS, such as db.example.com or "
                    + "*.example.com. It always takes IP addresses, localhost, and the hosts of --listen and "
                    + "--advertise. Default: none.")
    private List<String> hosts = List.of();

    List<String> hosts() {
        List<String> names = hosts.stream()
                .map(String::strip)
                .filter(name -> !name.isEmpty())
                .toList();
        for (String name : names) {
            if (!SiteCheck.isName(name)) {
                throw new UsageException("--http-hosts takes host names without scheme and port, not " + name);
            }
        }
        return names;
    }
}
