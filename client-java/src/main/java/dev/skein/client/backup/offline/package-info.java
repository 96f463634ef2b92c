/** Works on a backup directory without a cluster. */
@NullMarked
package dev.skein.client.backup.offline;

import org.jspecify.annotations.NullMarked;
