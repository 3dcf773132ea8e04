@NullMarked
package io.dotkv.gossip.local;

import org.jspecify.annotations.NullMarked;
