package dev.coordinator.host.service;

import dev.coordinator.command.Risk;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** One member of a {@link ManagedService}. Each method may wait for a daemon, but only for a limited time. */
public interface GroupMember {

    /** Returns a service, timer or socket of systemd. */
    static GroupMember ofUnit(String unit, HostCommands commands) {
        return new SystemdUnit(unit, commands);
    }

    /** For people: "mosquitto.service", or "the container web". No other member of this host has the same. */
    String subject();

    /** Short name, such as "mosquitto". */
    String name();

    /** The options of {@code coordctl run} that name it, with what an inspection has found out. */
    List<String> options();

    /** The slice of its containers. */
    default Optional<String> slice() {
        return Optional.empty();
    }

    /** Whether it is a project of Compose. */
    default boolean isProject() {
        return false;
    }

    /**
     * Checks that it exists, and that a gate and {@code cgroup.kill} can control it.
     *
     * @throws UnsafeServiceException if not
     */
    MemberPlan inspect(ManagedService group, CgroupTree cgroups) throws IOException;

    /** Says why its start may fail or be unsafe, although it has just passed the inspection. */
    default Optional<String> doubt() throws IOException {
        return Optional.empty();
    }

    /** The {@link #doubt} without what {@code install} corrects. */
    default Optional<String> doubtAfterInstallation() throws IOException {
        return doubt();
    }

    /** The short ids of its images by service or container, as of the latest inspection and {@link #doubt}. It doesn't wait. */
    default Map<String, String> images() {
        return Map.of();
    }

    /** The same with a {@linkplain ContainerEngine#contentId hash of the content} in place of each id. */
    default Map<String, String> imageContents() {
        return Map.of();
    }

    /** Looks for parts outside its cgroups. It needs an inspection that has passed, but that need not be the latest one. */
    default void lookOutsideGate() throws IOException {}

    /** Whether a part runs that a look has found outside its cgroups. It reads only files of the kernel. */
    default boolean runsOutsideGate() {
        return false;
    }

    /** Says what can start without the lease, although its own start is behind the gate. It doesn't wait. */
    default Optional<String> gapInGate() {
        return Optional.empty();
    }

    /** Whether it {@link #runsOutsideGate}, and each stop ends those parts too. Only then may they count as alive. */
    default boolean livesOutsideGate() {
        return false;
    }

    /** Returns the command with which the guard completes each stop, given the one that it would run otherwise. */
    default List<String> lastStop(List<String> command) {
        return command;
    }

    /** Stops what runs of it, without a guard or an inspection. Returns whether anything has run. */
    default boolean stopUninspected() throws IOException {
        return false;
    }

    /** How it can run twice or lose its data, after an inspection. It may hang on a network file system. */
    default List<Risk> risks() throws IOException {
        return List.of();
    }

    /** Warnings for {@code install}, after an inspection. */
    default List<String> warnings() throws IOException {
        return List.of();
    }

    /** Does what can be done before its start, also on a standby. It needs an inspection, and is safe to repeat. */
    default void prepare() throws IOException {}

    /**
     * Starts it behind the open gate.
     *
     * @param isLast whether no member waits for it, so that it may still be starting afterwards
     */
    void start(MemberPlan plan, boolean isLast) throws IOException;

    ServiceState state() throws IOException;

    /**
     * Says what systemd or the engine has killed in the latest stop, because its own time limit had passed. The handover waits for
     * this, so ask only if a stop of this length can have reached such a limit.
     */
    default List<String> killedAtOwnLimit(MemberPlan plan, Duration stopTime) throws IOException {
        return List.of();
    }
}
