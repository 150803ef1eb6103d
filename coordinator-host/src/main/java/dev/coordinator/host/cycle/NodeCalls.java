package dev.coordinator.host.cycle;

import io.grpc.Channel;
import io.grpc.StatusRuntimeException;
import java.util.function.Function;

/** Access to the node that the agent is connected to. Thread-safe. */
public interface NodeCalls {

    /**
     * Makes one blocking call, on a channel without a token.
     *
     * @throws StatusRuntimeException if the call fails, or no node can be reached
     */
    <T> T call(Function<Channel, T> call);
}
