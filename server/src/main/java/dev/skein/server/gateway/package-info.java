/**
 * The front end for browsers and phones: the Centrifugo protocol and plain HTTP, on a port of its own. A connection is
 * owned by its event loop. It never imports the gRPC front end. Start with {@code EdgeHttp}, which routes requests to
 * the sub-packages.
 */
@NullMarked
package dev.skein.server.gateway;

import org.jspecify.annotations.NullMarked;
