package dev.coordinator.client.token;

import dev.coordinator.client.internal.TextFiles;
import io.grpc.CallCredentials;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/**
 * Access token that authenticates a client. The client reads it again for each new stream, or for each call if it uses
 * no streams.
 *
 * <pre>{@code
 * Coordinator.to(endpoints).token(ClientToken.inFile(Path.of("/run/secrets/coordinator-token"))).connect();
 * }</pre>
 *
 * <p>To replace a token, write the new one to the file. When the old token is no longer valid, nodes end the
 * stream, and the client opens the next one with the new token. Memberships and leases continue.
 *
 * <p>Use TLS: without it, the token can be read on the network path. Thread-safe.
 */
public final class ClientToken {

    private static final int MAX_BYTES = 8 * 1024;

    private final Supplier<String> source;

    /** Start of error messages: the file, if there is one. */
    private final String origin;

    private ClientToken(Supplier<String> source, String origin) {
        this.source = source;
        this.origin = origin;
    }

    /**
     * Reads tokens from a function, for example from a secret store. It is called by one thread at a time and may
     * block. If it throws, the call fails and is retried, as if the node had not responded.
     *
     * @param source returns a token; surrounding whitespace is removed
     */
    public static ClientToken from(Supplier<String> source) {
        return new ClientToken(source, "");
    }

    /**
     * Reads a token of at most 8 KiB from a file, again each time that it is needed. The file may start with a
     * byte-order mark or be in UTF-16.
     */
    public static ClientToken inFile(Path file) {
        return new ClientToken(() -> read(file), file + ": ");
    }

    private static String read(Path file) {
        try {
            return TextFiles.read(file);
        } catch (IOException e) {
            throw new UncheckedIOException(e.getMessage(), e);
        }
    }

    /**
     * Reads the token.
     *
     * @throws IllegalArgumentException if it is invalid; the message doesn't contain it
     */
    public String get() {
        String token = source.get().strip();
        boolean isPlain = token.chars().allMatch(character -> character > ' ' && character < 127);
        if (token.isEmpty() || token.length() > MAX_BYTES || !isPlain) {
            throw new IllegalArgumentException(
                    origin + "a token must have 1 to 8192 visible ASCII characters, without spaces");
        }
        return token;
    }

    /** Returns an interceptor that sends the token with each call of a gRPC channel. */
    public ClientInterceptor interceptor() {
        CallCredentials credentials = new TokenCredentials(this);
        return new ClientInterceptor() {
            @Override
            public <Q, R> ClientCall<Q, R> interceptCall(
                    MethodDescriptor<Q, R> method, CallOptions options, Channel next) {
                return next.newCall(method, options.withCallCredentials(credentials));
            }
        };
    }

    /** Omits the token, which is secret. */
    @Override
    public String toString() {
        return "ClientToken";
    }

    /** Call credentials that send the token in the {@code authorization} header. */
    static final class TokenCredentials extends CallCredentials {

        private static final Metadata.Key<String> AUTHORIZATION =
                Metadata.Key.of("authorization", Metadata.ASCII_STRING_MARSHALLER);
        private static final int MAX_WAITING = 10_000;
        private static final int IDLE_SECONDS = 10;

        private final ClientToken token;
        private final ThreadPoolExecutor tokenReader;

        TokenCredentials(ClientToken token) {
            this.token = token;
            this.tokenReader = new ThreadPoolExecutor(
                    1,
                    1,
                    IDLE_SECONDS,
                    TimeUnit.SECONDS,
                    new LinkedBlockingQueue<>(MAX_WAITING),
                    Thread.ofPlatform().name("coordinator-token").daemon().factory());
            tokenReader.allowCoreThreadTimeOut(true);
        }

        /** Reads the token on a thread of its own, because the source may block. */
        @Override
        public void applyRequestMetadata(RequestInfo request, Executor executor, MetadataApplier applier) {
            try {
                tokenReader.execute(() -> apply(applier));
            } catch (RejectedExecutionException full) {
                applier.fail(Status.UNAVAILABLE.withDescription("too many calls are waiting for a token"));
            }
        }

        private void apply(MetadataApplier applier) {
            Metadata headers = new Metadata();
            try {
                headers.put(AUTHORIZATION, "Bearer " + token.get());
            } catch (RuntimeException none) {
                applier.fail(Status.UNAVAILABLE
                        .withDescription("can't read the token: " + none.getMessage())
                        .withCause(none));
                return;
            }
            applier.apply(headers);
        }
    }
}
