package dev.skein.replication.jraft.patch;

import com.alipay.sofa.jraft.rpc.RpcRequests.AppendEntriesResponse;
import java.util.Optional;

/**
 * Turns a follower's refusal of a read's heartbeat into a failed call. JRaft stores the responses of all followers in
 * one field and counts them later, so it could count a refusal as the success that has overwritten it. With five
 * voters, that would confirm the read of a deposed leader. A failed call is counted without that field.
 */
public final class ReadRefusals implements AnswerFilter {

    @Override
    public Optional<String> withheld(Object answer) {
        return answer instanceof AppendEntriesResponse response && !response.getSuccess()
                ? Optional.of("the follower has refused the heartbeat of a read")
                : Optional.empty();
    }
}
