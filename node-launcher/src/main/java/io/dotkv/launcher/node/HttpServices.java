package io.dotkv.launcher.node;

import io.dotkv.console.ConsolePages;
import io.dotkv.http.HttpApi;
import io.dotkv.http.SiteCheck;
import io.dotkv.replication.local.LocalReplication;
import io.dotkv.server.NodeServer;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Puts the HTTP API and the console on the port of a node. */
final class HttpServices {

    private HttpServices() {}

    static void addTo(NodeServer server, NodeSettings settings, @Nullable LocalReplication replication) {
        if (replication != null) {
            server.followLag(replication.links()::incomingLagNanos);
        }
        List<String> names = new ArrayList<>(settings.httpHosts());
        names.addAll(List.of(settings.listen().host(), settings.advertise().host()));
        String version = Objects.requireNonNullElse(Node.class.getPackage().getImplementationVersion(), "unknown");
        server.serve(new HttpApi(
                server.methods(), new SiteCheck(names), settings.requests().maxValueBytes(), version));
        server.serve(new ConsolePages());
    }
}
