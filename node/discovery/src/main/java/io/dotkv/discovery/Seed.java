package io.dotkv.discovery;

import io.dotkv.net.HostPort;
import java.net.URI;
import java.net.URISyntaxException;

/** Where a node finds other nodes. Its text is the form that {@link #parse} reads. */
public sealed interface Seed {
    /**
     * Reads one; refuses anything else with a sentence, which repeats no password.
     *
     * <p>{@code dns:3001} is a host of that name.
     */
    static Seed parse(String text) {
        if (text.contains("@")) {
            throw new IllegalArgumentException(
                    "a seed has no user or password; for etcd, give --etcd-user and --etcd-password-file");
        }
        String[] parts = text.split(":", 2);
        if (parts.length == 1 || parts[1].matches("\\d+")) {
            return Address.of(text);
        }
        return switch (parts[0]) {
            case "dns" -> DnsName.of(parts[1]);
            case "srv" -> new SrvName(parts[1]);
            case "etcd" -> EtcdPrefix.of(parts[1]);
            default -> Address.of(text);
        };
    }

    /** {@code HOST:PORT}: one node. */
    record Address(HostPort address) implements Seed {
        private static Address of(String text) {
            if (text.contains("://")) {
                throw new IllegalArgumentException("a seed is HOST:PORT, dns:NAME:PORT, srv:NAME or etcd:URL/PREFIX");
            }
            return new Address(HostPort.parse(text).reachable());
        }

        @Override
        public String toString() {
            return address.toString();
        }
    }

    /** {@code dns:NAME:PORT}: a node at each A and AAAA record. */
    record DnsName(HostPort name) implements Seed {
        private static DnsName of(String text) {
            if (!text.matches("[^:/]+:\\d+")) {
                throw new IllegalArgumentException("'dns:" + text + "' is not of the form dns:NAME:PORT");
            }
            return new DnsName(HostPort.parse(text).reachable());
        }

        @Override
        public String toString() {
            return "dns:" + name;
        }
    }

    /** {@code srv:NAME}: a node at each SRV record. */
    record SrvName(String name) implements Seed {
        public SrvName {
            if (name.length() > 254 || !name.matches("[\\w-]{1,63}(\\.[\\w-]{1,63})*\\.?")) {
                throw new IllegalArgumentException(
                        "'srv:" + name
                                + "' is not of the form srv:NAME, such as srv:dotkv.service.consul; the records have the ports");
            }
        }

        @Override
        public String toString() {
            return "srv:" + name;
        }
    }

    /**
     * {@code etcd:URL/PREFIX}: the nodes that have registered there.
     *
     * @param endpoint scheme, host and port
     * @param prefix begins with a slash, and does not end with one
     */
    record EtcdPrefix(URI endpoint, String prefix) implements Seed {
        private static final String FORM =
                "a seed in etcd is etcd:URL/PREFIX, such as etcd:http://10.0.0.9:2379/dotkv/prod";

        private static EtcdPrefix of(String text) {
            try {
                URI url = new URI(text);
                if (!text.matches("https?://[^/?#]+/+[^/?#][^?#]*")
                        || url.getHost() == null
                        || url.getPort() < 1
                        || url.getPort() > 65_535) {
                    throw new IllegalArgumentException(FORM);
                }
                return new EtcdPrefix(
                        new URI(url.getScheme() + "://" + url.getRawAuthority()),
                        url.getPath().replaceFirst("/+$", ""));
            } catch (URISyntaxException e) {
                throw new IllegalArgumentException(FORM, e);
            }
        }

        public boolean usesTls() {
            return endpoint.getScheme().equals("https");
        }

        @Override
        public String toString() {
            return "etcd:" + endpoint + prefix;
        }
    }
}
