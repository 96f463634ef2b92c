package dev.skein.systemtests.cluster;

import dev.skein.cli.rpc.OperatorCalls;
import dev.skein.client.SkeinClient;
import dev.skein.proto.admin.v1.RecoverRequest;
import dev.skein.proto.admin.v1.RecoverResponse;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** The request of {@code skein recover --lost}, for tests. */
public final class ForcedRecovery {

    private ForcedRecovery() {}

    /** Fences the lost nodes, and restarts each group without a quorum from its best surviving replica. */
    public static CompletableFuture<RecoverResponse> start(SkeinClient client, List<String> lostNodes) {
        return new OperatorCalls(client)
                .recover(RecoverRequest.newBuilder().addAllLostNodes(lostNodes).build());
    }
}
