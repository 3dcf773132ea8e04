package io.dotkv.redis.connection;

import io.dotkv.redis.session.ConfigParameter;
import io.dotkv.redis.session.Session;

/** The parameter {@code cluster-enabled}, which depends on the port that a client uses. */
public record ClusterEnabled(NodeFacts node) implements ConfigParameter {

    @Override
    public String name() {
        return "cluster-enabled";
    }

    @Override
    public String value() {
        return node.isClusterMode() ? "yes" : "no";
    }

    @Override
    public String value(Session session) {
        return node.isClusterFor(session) ? "yes" : "no";
    }
}
