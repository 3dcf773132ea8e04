/** What all calls share: where they go, how they are retried, and how they fail. */
@NullMarked
package io.dotkv.client.call;

import org.jspecify.annotations.NullMarked;
