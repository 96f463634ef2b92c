/** Consumer groups and pattern subscriptions through the Java client and the command line, on real nodes. */
@NullMarked
package dev.skein.systemtests.consumers;

import org.jspecify.annotations.NullMarked;
