package dev.coordinator.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;

import java.lang.System.Logger.Level;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import org.junit.jupiter.api.Test;

/** A process that can't create threads, for example because of a limit of its container, must still stop in time. */
final class ThreadShortageTest {

    private boolean exhausted;
    private final Executor threads = job -> {
        if (exhausted) {
            throw new OutOfMemoryError("unable to create native thread");
        }
        job.run();
    };

    @Test
    void listenerIsNotifiedAsSoonAsThereIsAThread() {
        List<String> calls = new ArrayList<>();
        Queue<Runnable> retries = new ArrayDeque<>();
        PrimaryListener listener = new PrimaryListener() {
            @Override
            public void onPrimary(Epoch epoch) {
                calls.add("primary " + epoch);
            }

            @Override
            public void onStandby(StandbyReason reason) {
                calls.add("standby " + reason);
            }
        };
        ListenerNotifier notifier = new ListenerNotifier(
                listener, threads, epoch -> true, retries::add, (epoch, failure) -> {}, (epoch, failure) -> {});
        notifier.notifyPrimary(new Epoch(7));

        exhausted = true;
        CompletableFuture<Void> stopped = notifier.notifyStandby(StandbyReason.LEASE_ENDED);
        retries.remove().run();
        assertThat(calls).containsExactly("primary 7");

        exhausted = false;
        retries.remove().run();
        assertThat(calls).containsExactly("primary 7", "standby LEASE_ENDED");
        assertThat(stopped).isDone();
    }

    @Test
    void logMessageIsDroppedWithoutAThread() {
        exhausted = true;
        BackgroundLog log = new BackgroundLog(ThreadShortageTest.class, threads);

        assertThatCode(() -> log.log(Level.INFO, "message")).doesNotThrowAnyException();
    }
}
