package dev.coordinator.server.api;

import static dev.coordinator.testing.Timeouts.PATIENCE;

import com.google.rpc.Status;
import io.grpc.stub.ClientCallStreamObserver;
import io.grpc.stub.ClientResponseObserver;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;

/** Recorder of one response stream: its messages and how it ended. */
public final class RecordingStreamObserver<Q, M> implements ClientResponseObserver<Q, M> {

    private final BlockingQueue<M> messages = new LinkedBlockingQueue<>();
    private final CompletableFuture<Optional<Throwable>> end = new CompletableFuture<>();
    private final CompletableFuture<Boolean> served = new CompletableFuture<>();
    private final CompletableFuture<ClientCallStreamObserver<Q>> call = new CompletableFuture<>();
    private final boolean reads;

    private RecordingStreamObserver(boolean reads) {
        this.reads = reads;
    }

    public static <Q, M> RecordingStreamObserver<Q, M> thatIsRead() {
        return new RecordingStreamObserver<>(true);
    }

    /** Observer that requests no message before {@link #read}. */
    public static <Q, M> RecordingStreamObserver<Q, M> thatIsNotRead() {
        return new RecordingStreamObserver<>(false);
    }

    @Override
    public void beforeStart(ClientCallStreamObserver<Q> started) {
        if (!reads) {
            started.disableAutoRequestWithInitial(0);
        }
        call.complete(started);
    }

    public ClientCallStreamObserver<Q> call() {
        return call.join();
    }

    public void read() {
        call().request(Integer.MAX_VALUE);
    }

    @Override
    public void onNext(M message) {
        messages.add(message);
        served.complete(true);
    }

    @Override
    public void onError(Throwable error) {
        end.complete(Optional.of(error));
        served.complete(false);
    }

    @Override
    public void onCompleted() {
        end.complete(Optional.empty());
    }

    /** The next message; waits for it. */
    public M next() {
        try {
            return Optional.ofNullable(messages.poll(PATIENCE.toMillis(), TimeUnit.MILLISECONDS))
                    .orElseThrow(() -> new AssertionError("no message came; the end: " + end.getNow(Optional.empty())));
        } catch (InterruptedException e) {
            throw new AssertionError(e);
        }
    }

    /** Whether a message came before the end; waits for either. */
    public boolean isServed() {
        return served.orTimeout(PATIENCE.toMillis(), TimeUnit.MILLISECONDS).join();
    }

    /** Messages that were received and not read yet. */
    public List<M> rest() {
        return List.copyOf(messages);
    }

    public Status error() {
        return TestNode.statusOf(ended().orElseThrow(() -> new AssertionError("the stream ended without an error")));
    }

    public Optional<Throwable> ended() {
        return end.orTimeout(PATIENCE.toMillis(), TimeUnit.MILLISECONDS).join();
    }
}
