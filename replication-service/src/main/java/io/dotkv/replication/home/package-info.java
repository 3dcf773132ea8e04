/**
 * Moves the home of commands to the node whose clients send most of them. {@code HomeChoice} decides when this node
 * asks for the home, {@code HomeMove} takes it over, and {@link io.dotkv.replication.home.LocalHome} is the shell of
 * both.
 */
@NullMarked
package io.dotkv.replication.home;

import org.jspecify.annotations.NullMarked;
