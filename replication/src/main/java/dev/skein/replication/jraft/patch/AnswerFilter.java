package dev.skein.replication.jraft.patch;

import com.alipay.sofa.jraft.error.RemotingException;
import com.alipay.sofa.jraft.rpc.InvokeCallback;
import java.util.Optional;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/** Looks at the answer to one request before JRaft does. */
@FunctionalInterface
public interface AnswerFilter {

    /** Why JRaft hears that the request failed, in place of this answer; empty: it gets the answer. */
    Optional<String> withheld(Object answer);

    /** This filter, and another one for what it lets pass. */
    default AnswerFilter then(AnswerFilter next) {
        return answer -> withheld(answer).or(() -> next.withheld(answer));
    }

    /** JRaft's callback behind this filter. */
    default InvokeCallback before(InvokeCallback callback) {
        return new InvokeCallback() {
            @Override
            public void complete(@Nullable Object answer, @Nullable Throwable failure) {
                Optional<String> why = answer == null ? Optional.empty() : withheld(answer);
                if (why.isPresent()) {
                    callback.complete(null, new RemotingException(why.get()));
                } else {
                    callback.complete(answer, failure);
                }
            }

            @Override
            public Executor executor() {
                return callback.executor();
            }
        };
    }
}
