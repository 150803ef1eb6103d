package dev.coordinator.server.raft.transport;

import com.alipay.sofa.jraft.rpc.InvokeCallback;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** Callback that keeps how a request to a peer ended. */
public record RecordingReplyCallback(CompletableFuture<Object> answer) implements InvokeCallback {

    @Override
    public void complete(@Nullable Object result, @Nullable Throwable failure) {
        boolean first = failure == null ? answer.complete(result) : answer.completeExceptionally(failure);
        if (!first) {
            throw new IllegalStateException("a request ends once");
        }
    }
}
