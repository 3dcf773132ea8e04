/**
 * Other processes of this program, started as children: {@link io.dotkv.cli.child.Program} knows how it is
 * started, {@link io.dotkv.cli.child.Child} is one of them, {@link io.dotkv.cli.child.Readiness} waits until
 * it serves, and {@link io.dotkv.cli.child.ParentWatch} is how a child notices that its parent has gone.
 */
@NullMarked
package io.dotkv.cli.child;

import org.jspecify.annotations.NullMarked;
