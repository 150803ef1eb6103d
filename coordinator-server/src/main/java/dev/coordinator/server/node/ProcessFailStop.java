package dev.coordinator.server.node;

import dev.coordinator.server.replication.FailStop;
import java.util.concurrent.atomic.AtomicBoolean;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Halts the process at once. A broken node can't be trusted with a clean shutdown. */
public final class ProcessFailStop implements FailStop {

    private static final Logger LOG = LoggerFactory.getLogger(ProcessFailStop.class);

    private final AtomicBoolean stopped = new AtomicBoolean();

    @Override
    public void stop(String why, Throwable cause) {
        if (stopped.compareAndSet(false, true)) {
            LOG.error("event=fail-stop why=\"{}\" exit={}", why, ServerExitStatus.FAIL_STOP, cause);
            Thread halt = new Thread(() -> Runtime.getRuntime().halt(ServerExitStatus.FAIL_STOP), "fail-stop");
            halt.setDaemon(true);
            halt.start();
        }
    }
}
