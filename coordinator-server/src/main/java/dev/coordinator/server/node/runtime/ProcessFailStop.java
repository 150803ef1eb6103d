package dev.coordinator.server.node.runtime;

import dev.coordinator.server.node.command.ServerExitStatus;
import dev.coordinator.server.replication.FailStop;
import dev.coordinator.server.replication.codec.DecodingException;
import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Halts the process at once. A broken node can't be trusted with a clean shutdown. */
public final class ProcessFailStop implements FailStop {

    private static final Logger LOG = LoggerFactory.getLogger(ProcessFailStop.class);

    private static final Duration MAX_LOGGING = Duration.ofSeconds(1);
    private static final Duration MAX_OUTPUT = Duration.ofMillis(500);

    private final AtomicBoolean stopped = new AtomicBoolean();

    @Override
    public void stop(String why, Throwable cause) {
        if (stopped.compareAndSet(false, true)) {
            int status = exitStatus(cause);
            CountDownLatch logged = new CountDownLatch(1);
            // First, so that the process ends even if logging fails.
            Thread.ofPlatform().name("fail-stop").daemon().start(() -> haltAfter(logged, status));
            LOG.error("event=fail-stop why=\"{}\" exit={}", why, status, cause);
            logged.countDown();
        }
    }

    /** A node that is too old for its cluster's rules would stop again after each restart. */
    static int exitStatus(Throwable cause) {
        return cause instanceof DecodingException unreadable && unreadable.needsLaterRelease()
                ? ServerExitStatus.DATA_REFUSED
                : ServerExitStatus.FAIL_STOP;
    }

    private static void haltAfter(CountDownLatch logged, int status) {
        try {
            if (logged.await(MAX_LOGGING.toMillis(), TimeUnit.MILLISECONDS)) {
                LogQueue.STANDARD_OUTPUT.flush(MAX_OUTPUT);
            }
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
        } finally {
            Runtime.getRuntime().halt(status);
        }
    }
}
