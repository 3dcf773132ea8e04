/** The files of backups, and the calls that write and restore them. */
@NullMarked
package io.dotkv.launcher.backup;

import org.jspecify.annotations.NullMarked;
