/**
 * The scenario that replays chat through client-js while regions are lost. Start with BrowserRun. One thread reads the
 * events of the Node.js process, and another paces the traffic.
 */
@NullMarked
package dev.skein.systemtests.faults.browsers;

import org.jspecify.annotations.NullMarked;
