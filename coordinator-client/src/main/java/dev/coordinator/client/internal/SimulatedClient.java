package dev.coordinator.client.internal;

import dev.coordinator.client.Coordinator;
import dev.coordinator.time.Time;
import java.util.concurrent.Executor;
import java.util.concurrent.ThreadFactory;

/** Factory of simulated clients, which the public classes don't offer to applications. */
public final class SimulatedClient {

    private SimulatedClient() {}

    /** Creates a client. Its event loop makes the first step. */
    public static Coordinator connect(SimulationContext simulation) {
        return BuilderMethods.get().simulated().apply(simulation);
    }

    /**
     * Clock, threads and network of a simulated client.
     *
     * @param time its monotonic clock measures leases, and throws {@link java.io.UncheckedIOException} if the client must
     *     not rely on a lease any more
     * @param callbacks calls the application's listeners
     * @param taskThreads creates the threads that run tasks of the primary
     * @param jobThreads creates the threads that run scheduled jobs
     * @param stateStore replaces the state directories
     * @param seed of the random numbers that spread the requests of many clients
     */
    public record SimulationContext(
            Time time,
            EventLoop eventLoop,
            Executor callbacks,
            ThreadFactory taskThreads,
            ThreadFactory jobThreads,
            Network network,
            StateStore stateStore,
            long seed) {}

    /** Membership that may belong to a simulated client. */
    public interface MaybeSimulated {

        /** Whether time passes only when a test moves it. */
        boolean isSimulated();
    }

    /** Network between a client and simulated nodes. Carries the encoded messages of the gRPC API. */
    public interface Network {

        /**
         * Opens a call.
         *
         * @param method full name, such as {@code coordinator.v1.LeaseService/Session}
         * @param responses receives what the node sends, after this method has returned
         */
        Call open(String method, Responses responses);

        /** Call as the client sees it. */
        interface Call {

            void send(byte[] request);

            /** Ends the call. No response arrives after that. */
            void cancel();
        }

        /** Receiver of the responses to a call. */
        interface Responses {

            void received(byte[] response);

            /** The node has ended the call with this status, an encoded {@code google.rpc.Status}. */
            void ended(byte[] status);
        }
    }
}
