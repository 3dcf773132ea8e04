/**
 * Named contexts: the endpoints and credentials of a cluster under a name. {@link io.dotkv.cli.context.ContextStore}
 * keeps them, {@link io.dotkv.cli.context.ContextCommand} edits them, and {@link io.dotkv.cli.context.ContextOption}
 * decides between parsing and running which {@link io.dotkv.cli.context.CommandTarget} a command gets.
 */
@NullMarked
package io.dotkv.cli.context;

import org.jspecify.annotations.NullMarked;
