/** The verbs on sorted sets whose scores are positions on the earth. */
@NullMarked
package io.dotkv.commands.geo;

import org.jspecify.annotations.NullMarked;
