package dev.skein.replication.jraft.stream;

import com.alipay.sofa.jraft.rpc.InvokeCallback;
import com.google.protobuf.Message;

/** A callback that takes some responses on the event loop that has read them, instead of on its executor. */
public interface LoopCallback extends InvokeCallback {

    /** Whether this response can be handled without waiting. */
    boolean isQuick(Message response);
}
