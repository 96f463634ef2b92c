package dev.skein.replication.jraft.stream;

import com.alipay.sofa.jraft.rpc.InvokeCallback;

/** A periodic heartbeat of one group. Unless sending it throws, it is either accepted or completed, exactly once. */
public interface Heartbeat extends InvokeCallback {

    RaftMessage message();

    long timeoutMillis();

    /** The follower has responded with success, in the heartbeat's term. Runs on the heartbeat thread. */
    void accepted();
}
