/**
 * Who may call each admin and peer RPC, and what it needs. Immutable. Start with {@code RpcPolicies}.
 */
@NullMarked
package dev.skein.server.runtime.rpc;

import org.jspecify.annotations.NullMarked;
