package dev.coordinator.cli.daemon.liveness;

import dev.coordinator.cli.daemon.startcheck.StartNeed;
import dev.coordinator.client.Epoch;
import dev.coordinator.client.Registration;
import java.util.List;
import java.util.function.Consumer;

/** Detector of a program that runs but no longer works. */
@FunctionalInterface
public interface HangDetector {

    /**
     * Watches a program that is starting now, until the registration is closed. Neither call blocks.
     *
     * @param onHang receives the reason, on another thread. A call may still arrive just after the close
     */
    Registration watch(Epoch epoch, Consumer<String> onHang);

    /** What it needs in order to work, so that the start check reports a lack of it. */
    default List<StartNeed> needs() {
        return List.of();
    }

    static HangDetector allOf(List<HangDetector> detectors) {
        return (epoch, onHang) -> {
            List<Registration> watches =
                    detectors.stream().map(each -> each.watch(epoch, onHang)).toList();
            return () -> watches.forEach(Registration::close);
        };
    }

    /** Wait that returns the reason of a hang. */
    @FunctionalInterface
    interface HangWait {
        String await() throws InterruptedException;
    }

    /** Waits on a thread of its own, which closing the registration interrupts. */
    static Registration awaitOnThread(String name, HangWait wait, Consumer<String> onHang) {
        Thread thread = new Thread(
                () -> {
                    try {
                        onHang.accept(wait.await());
                    } catch (InterruptedException closed) {
                        Thread.currentThread().interrupt();
                    }
                },
                name);
        thread.setDaemon(true);
        thread.start();
        return thread::interrupt;
    }
}
