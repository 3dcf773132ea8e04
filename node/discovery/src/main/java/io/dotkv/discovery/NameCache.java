package io.dotkv.discovery;

import java.security.Security;

/** Java keeps the addresses of a name for 30 s, and its absence for 10 s. Containers come and go faster. */
public final class NameCache {
    private static final String FOUND = "networkaddress.cache.ttl";
    private static final String SECONDS = "2";

    private NameCache() {}

    /** For the whole process, unless its user has chosen a time. Java reads this at its first look-up. */
    public static void shorten() {
        if (Security.getProperty(FOUND) == null
                && System.getProperty(FOUND) == null
                && System.getProperty("sun.net.inetaddr.ttl") == null) {
            Security.setProperty(FOUND, SECONDS);
            Security.setProperty("networkaddress.cache.negative.ttl", SECONDS);
            // gRPC has a cache of its own.
            System.setProperty(FOUND, SECONDS);
        }
    }
}
