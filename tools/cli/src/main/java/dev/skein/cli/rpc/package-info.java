/** Calls of the admin protos that the client's API does not offer. See {@link OperatorCalls}. */
@NullMarked
package dev.skein.cli.rpc;

import org.jspecify.annotations.NullMarked;
