/** The admin RPCs that define and describe consumer groups. Stateless; definitions are in the control state. */
@NullMarked
package dev.skein.server.admin.groups;

import org.jspecify.annotations.NullMarked;
