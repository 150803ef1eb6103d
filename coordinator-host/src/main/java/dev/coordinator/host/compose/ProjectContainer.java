package dev.coordinator.host.compose;

import com.google.common.base.Splitter;
import dev.coordinator.host.service.ContainerEngine;
import dev.coordinator.host.service.ContainerFault;
import dev.coordinator.host.service.ContainerMount;
import dev.coordinator.host.service.ContainerRuns;
import dev.coordinator.host.service.EngineData;
import dev.coordinator.host.service.HostCommands;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/** Container of Compose, as {@code docker inspect} shows it. */
record ProjectContainer(EngineData data) {

    private static final String LABEL = "com.docker.compose.";
    private static final int MAX_ATTEMPTS = 3;

    /** Those of the services of a project. */
    static List<ProjectContainer> of(ComposeConfig config, HostCommands commands) throws IOException {
        return ofServices(withOneOffs(config, commands));
    }

    /** Also those of {@code compose run}. */
    static List<ProjectContainer> withOneOffs(ComposeConfig config, HostCommands commands) throws IOException {
        return withLabel(
                config.project()
                        .map(name -> "project=" + name)
                        .orElse("project.working_dir=" + config.folder().realPath()),
                commands);
    }

    static List<ProjectContainer> ofAllProjects(HostCommands commands) throws IOException {
        return ofServices(withLabel("project", commands));
    }

    static List<ProjectContainer> ofServices(List<ProjectContainer> containers) {
        return containers.stream().filter(each -> !each.isOneOff()).toList();
    }

    /** An image that Compose has built gives the label of its project also to {@code docker run}, but not the label "oneoff". */
    private static List<ProjectContainer> withLabel(String label, HostCommands commands) throws IOException {
        List<String> list = ContainerEngine.DOCKER.command(
                "ps", "--all", "--quiet", "--filter=label=" + LABEL + "oneoff", "--filter=label=" + LABEL + label);
        for (int attempt = 1; ; attempt++) {
            List<String> ids = commands.run(list).lines().toList();
            try {
                return withIds(ids, commands);
            } catch (HostCommands.CommandFailedException removedSince) {
                if (attempt == MAX_ATTEMPTS) {
                    throw removedSince;
                }
            }
        }
    }

    /** @throws HostCommands.CommandFailedException if one is missing */
    static List<ProjectContainer> withIds(List<String> ids, HostCommands commands) throws IOException {
        return ContainerEngine.DOCKER.inspect("container", ids, commands).stream()
                .map(ProjectContainer::new)
                .sorted(Comparator.comparing(ProjectContainer::name))
                .toList();
    }

    String id() {
        return data.text("Id");
    }

    String name() {
        return data.text("Name").replaceFirst("^/", "");
    }

    String project() {
        return label("project");
    }

    String folder() {
        return label("project.working_dir");
    }

    /** The Compose files from which it was created. */
    List<String> files() {
        return Splitter.on(',').omitEmptyStrings().splitToList(label("project.config_files"));
    }

    String service() {
        return label("service");
    }

    /** Whether {@code compose run} has created it. */
    boolean isOneOff() {
        return label("oneoff").equals("True");
    }

    private String label(String name) {
        return data.text("Config", "Labels", LABEL + name);
    }

    boolean hasLabelOf(ComposeConfig config) {
        return config.project()
                .map(project()::equals)
                .orElseGet(() -> config.folder().isAt(folder()));
    }

    /**
     * For one with the label. Two projects can share a name, and leave each other alone if their services differ: they are in two
     * folders, or one has a file of its own, as in {@code docker compose -f monitoring.yml up}.
     */
    boolean belongsTo(ComposeConfig config) {
        return config.services().contains(service()) || isFrom(config.folder());
    }

    /** Whether it was created in that folder, and from no other files than a start by coordctl may read. */
    boolean isFrom(ProjectFolder project) {
        return project.isAt(folder())
                && files().stream()
                        .allMatch(file -> project.mayRead(file) || file.contains(ComposeProject.RUNTIME_FOLDERS));
    }

    boolean isIn(String slice) {
        return data.text("HostConfig", "CgroupParent").equals(slice);
    }

    String status() {
        return data.text("State", "Status");
    }

    boolean isRunning() {
        return status().equals("running");
    }

    /** Whether it runs, is paused, or waits for its automatic restart. */
    boolean isUp() {
        return List.of("running", "paused", "restarting").contains(status());
    }

    /** Whether its last run has succeeded, and Docker is about to begin the next one. */
    boolean awaitsNextRun() {
        return status().equals("restarting") && exitStatus() == 0;
    }

    /** Whether Docker starts it at a boot, even if it was stopped. */
    boolean startsWithDocker() {
        return restartPolicy().equals("always");
    }

    String restartPolicy() {
        return data.text("HostConfig", "RestartPolicy", "Name");
    }

    /** Whether it may be meant to end, as a migration is. */
    boolean mayBeOneShot() {
        return !List.of("always", "unless-stopped").contains(restartPolicy())
                && data.entries("HostConfig", "PortBindings").isEmpty();
    }

    /** 0 while it runs. */
    int exitStatus() {
        return data.number("State", "ExitCode");
    }

    boolean wasKilledSince(Instant time) {
        return exitStatus() == ContainerEngine.STATUS_OF_KILL
                && !data.isTrue("State", "OOMKilled")
                && Instant.parse(data.text("State", "FinishedAt")).isAfter(time);
    }

    /** "starting", "healthy" or "unhealthy"; empty without a health check, or if it doesn't run. */
    String health() {
        return isRunning() ? data.text("State", "Health", "Status") : "";
    }

    boolean lacksHealth() {
        return List.of("starting", "unhealthy").contains(health());
    }

    /** The status of its last health check, or 0. It is negative if the check has not exited. */
    int probeStatus() {
        return ContainerFault.lastProbe(data).number("ExitCode");
    }

    Optional<ContainerFault> fault() {
        return ContainerFault.of(data);
    }

    ContainerRuns.ContainerLook look() {
        return ContainerRuns.ContainerLook.of(data);
    }

    Duration uptime(Instant now) {
        return look().uptime(now);
    }

    List<ContainerMount> mounts() {
        return ContainerMount.allOf(data);
    }
}
