/** The HTTP API of a real node. */
@NullMarked
package io.dotkv.launcher.http;

import org.jspecify.annotations.NullMarked;
