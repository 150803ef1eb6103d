package dev.coordinator.cli.daemon.service;

import java.io.IOException;
import java.util.List;

/** A systemd service or a container. Each method may wait for a daemon, but only for a limited time. */
public interface ManagedService {

    /** For people: "mosquitto.service", or "the container web". */
    String subject();

    /** Short name, such as "mosquitto". */
    String name();

    /** Tells it apart from all other services and containers of the host. */
    String key();

    /** The options of {@code coordctl run} that name it. */
    List<String> options();

    ServiceGate gate();

    /**
     * Checks that it exists, and that a gate and {@code cgroup.kill} can control it.
     *
     * @throws UnsafeServiceException if not
     */
    ServicePlan inspect() throws IOException;

    /**
     * Checks that systemd has loaded the gate.
     *
     * @throws UnsafeServiceException if not
     */
    void requireGate() throws IOException;

    /** Starts it behind the open gate. It may still be starting afterwards. */
    void start(ServicePlan plan) throws IOException;

    ServiceState state(ServicePlan plan) throws IOException;

    /**
     * What systemd or the engine says about it.
     *
     * @param hasEnded whether it doesn't run, and won't be restarted
     * @param restarts counts the automatic restarts
     * @param detail how it has ended, for people
     */
    record ServiceState(boolean hasEnded, int restarts, String detail) {}
}
