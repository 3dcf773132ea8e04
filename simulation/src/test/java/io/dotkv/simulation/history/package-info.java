@NullMarked
package io.dotkv.simulation.history;

import org.jspecify.annotations.NullMarked;
