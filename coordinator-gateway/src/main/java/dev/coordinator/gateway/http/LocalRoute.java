package dev.coordinator.gateway.http;

import com.google.rpc.Status;
import io.grpc.Metadata;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Route that the node answers itself, without a gRPC call, such as {@code /metrics}. Supports {@code GET} and {@code
 * HEAD}, without parameters.
 *
 * @param path without variables: {@code /metrics}
 */
public record LocalRoute(String path, PageSource source, Guard guard) {

    /** Creates a route that is open to all clients. */
    public LocalRoute(String path, PageSource source) {
        this(path, source, headers -> Optional.empty());
    }

    /** Returns the same route, restricted by {@code guard}. */
    public LocalRoute guarded(Guard guard) {
        return new LocalRoute(path, source, guard);
    }

    /** Decides which clients may access a route. */
    @FunctionalInterface
    public interface Guard {
        /**
         * Returns why the client may not access the route; empty if it may. Must not block.
         *
         * @param headers identify the client, as {@link CallerHeaders} defines them
         */
        Optional<Status> check(Metadata headers);
    }

    /** Source of the page of a route. */
    @FunctionalInterface
    public interface PageSource {
        /**
         * Provides the page, at once or later, from any thread, once. Called in an event loop; must not block.
         *
         * @param accept value of the {@code Accept} header; empty if there is none
         */
        void page(String accept, Consumer<Page> callback);
    }

    /**
     * Response with a page.
     *
     * @param status of HTTP, such as 200
     * @param type of the body, such as {@code text/plain; charset=utf-8}
     */
    public record Page(int status, String type, String body) {}
}
