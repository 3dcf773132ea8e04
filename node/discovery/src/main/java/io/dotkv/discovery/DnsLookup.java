package io.dotkv.discovery;

import com.google.common.net.InetAddresses;
import io.dotkv.net.HostPort;
import java.io.IOException;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Hashtable;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import javax.naming.Context;
import javax.naming.NameNotFoundException;
import javax.naming.NamingException;
import javax.naming.directory.Attribute;
import javax.naming.directory.DirContext;
import javax.naming.directory.InitialDirContext;

/**
 * Finds addresses in the DNS. The system's resolver knows search domains and the hosts file, but neither SRV records
 * nor another server. For those there is the DNS client of the JDK, which has no cache, and repeats a query over TCP if
 * the answer was truncated. Methods block.
 *
 * @param server asked in the place of those of the system
 */
record DnsLookup(Optional<HostPort> server) {
    static List<String> bySystem(HostPort name) throws IOException {
        try {
            return Stream.of(InetAddress.getAllByName(name.host()))
                    .map(address -> InetAddresses.toUriString(address) + ":" + name.port())
                    .toList();
        } catch (UnknownHostException e) {
            throw new IOException("the host name " + name.host() + " is not known", e);
        }
    }

    /** The A and AAAA records. Some servers answer a query for the kind that a name lacks with an error. */
    List<String> addresses(HostPort name) throws IOException {
        if (server.isEmpty()) {
            return bySystem(name);
        }
        List<String> hosts = new ArrayList<>();
        List<IOException> failures = new ArrayList<>();
        for (String type : List.of("A", "AAAA")) {
            try {
                hosts.addAll(records(name.host(), type));
            } catch (IOException e) {
                failures.add(e);
            }
        }
        if (hosts.isEmpty() && !failures.isEmpty()) {
            throw failures.getFirst();
        }
        return hosts.stream()
                .map(host -> new HostPort(host, name.port()).toString())
                .toList();
    }

    /** The targets of the SRV records, whatever their priority and weight. */
    List<String> services(String name) throws IOException, InterruptedException {
        List<String> addresses = new ArrayList<>();
        for (String record : Discovery.some(records(name, "SRV").stream())) {
            if (Thread.interrupted()) {
                throw new InterruptedException();
            }
            String[] fields = record.split(" ", 4);
            HostPort target = new HostPort(fields[3].replaceFirst("\\.$", ""), Integer.parseInt(fields[2]));
            // A target "." says that there is no such service. Other characters mean something to JNDI.
            if (target.host().matches("[\\w.-]+")) {
                addresses.addAll(reach(target));
            }
        }
        return addresses;
    }

    /** Consul invents names that only it knows. Any other name is resolved by the system, when it is connected to. */
    private List<String> reach(HostPort target) {
        try {
            List<String> known = server.isEmpty() ? List.of() : addresses(target);
            return known.isEmpty() ? List.of(target.toString()) : known;
        } catch (IOException notKnownThere) {
            return List.of(target.toString());
        }
    }

    @SuppressWarnings({"BanJNDI", "JdkObsolete"}) // Only text is read, and only from the DNS. JNDI takes a Hashtable.
    private List<String> records(String name, String type) throws IOException {
        try {
            DirContext dns = new InitialDirContext(new Hashtable<>(Map.of(
                    Context.INITIAL_CONTEXT_FACTORY,
                    "com.sun.jndi.dns.DnsContextFactory",
                    Context.PROVIDER_URL,
                    "dns://" + server.map(HostPort::toString).orElse(""),
                    "com.sun.jndi.dns.timeout.initial",
                    "700",
                    "com.sun.jndi.dns.timeout.retries",
                    "2")));
            try {
                Attribute found = dns.getAttributes(name, new String[] {type}).get(type);
                return found == null
                        ? List.of()
                        : Collections.list(found.getAll()).stream()
                                .map(String::valueOf)
                                .toList();
            } finally {
                dns.close();
            }
        } catch (NameNotFoundException e) {
            throw new IOException("the name " + name + " is not known", e);
        } catch (NamingException e) {
            throw new IOException(
                    "the DNS server" + server.map(at -> " at " + at).orElse("") + " gave no answer: "
                            + (e.getRootCause() == null ? e.getExplanation() : e.getRootCause()),
                    e);
        }
    }
}
