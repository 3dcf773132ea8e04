/** The console for browsers. Its files are the resources of this package. */
@NullMarked
package io.dotkv.console;

import org.jspecify.annotations.NullMarked;
