/** The files of backups, and the calls that write and restore them. */
@NullMarked
package io.dotkv.cli.backup.files;

import org.jspecify.annotations.NullMarked;
