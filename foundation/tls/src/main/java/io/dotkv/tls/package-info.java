/**
 * Certificates and TLS: their files, the names in them, a certificate authority, and the TLS contexts of nodes and
 * clients.
 */
@NullMarked
package io.dotkv.tls;

import org.jspecify.annotations.NullMarked;
