/** {@code skein groups}: creating and operating consumer groups and webhooks. */
@NullMarked
package dev.skein.cli.groups;

import org.jspecify.annotations.NullMarked;
