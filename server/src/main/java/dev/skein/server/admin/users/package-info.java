/**
 * Erasing a user. The server keeps no state between the steps: the caller's cursor holds it. Start at {@link  *
 * dev.skein.server.admin.users.UserErasure}. Nothing here blocks.
 */
@NullMarked
package dev.skein.server.admin.users;

import org.jspecify.annotations.NullMarked;
