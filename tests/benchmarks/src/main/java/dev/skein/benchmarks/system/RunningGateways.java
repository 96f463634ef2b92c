package dev.skein.benchmarks.system;

import dev.skein.benchmarks.harness.RunningTarget;

/** A started system that can have gateway-only nodes. */
public interface RunningGateways extends RunningTarget {

    /** An empty pool, which the caller closes. */
    GatewayPool newGatewayPool(int sessionsMax);
}
