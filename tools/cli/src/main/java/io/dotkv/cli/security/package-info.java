/** The commands for certificates, users, roles and tokens. */
@NullMarked
package io.dotkv.cli.security;

import org.jspecify.annotations.NullMarked;
