/**
 * Certificates and TLS: their files, the names in them, a certificate authority, and the TLS contexts of nodes and
 * clients. Also what nodes and the command line share of the access policy: secrets, revocations, and the refusal of a
 * change.
 */
@NullMarked
package io.dotkv.tls;

import org.jspecify.annotations.NullMarked;
