package dev.coordinator.cli.daemon.compose;

import com.google.common.collect.Streams;
import dev.coordinator.cli.daemon.service.ContainerEngine;
import dev.coordinator.cli.daemon.service.EngineData;
import dev.coordinator.cli.daemon.service.HostCommands;
import java.io.File;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Where a project keeps its data. Only {@code install} asks, because a network file system may hang. */
public final class ProjectStorage {

    private static final Pattern SHARED_TYPE = Pattern.compile(
            "nfs4?|cifs|smb3|ceph|glusterfs|gfs2|ocfs2|lustre|gpfs|beegfs|afs|9p|virtiofs|autofs|fuse(\\..*)?");
    private static final Pattern WITHOUT_DATA =
            Pattern.compile("/(dev|proc|sys|run|var/run|lib/modules|etc/localtime|etc/timezone)(/.*)?|.*\\.sock");

    private final ComposeConfig config;
    private final HostCommands commands;

    ProjectStorage(ComposeConfig config, HostCommands commands) {
        this.config = config;
        this.commands = commands;
    }

    /** The paths of this host that must be mounted before the project starts. systemd follows no links in them. */
    public List<String> paths() throws IOException {
        List<String> paths = new ArrayList<>(config.mountedFiles());
        paths.add(config.folder().path().toString());
        for (String service : config.startedServices()) {
            for (ProjectMount mount : config.mounts(service)) {
                pathOf(mount).ifPresent(paths::add);
            }
        }
        return paths.stream()
                .filter(path -> !WITHOUT_DATA.matcher(path).matches())
                .flatMap(path -> Stream.of(path, ProjectMount.withoutLinks(path)))
                .distinct()
                .sorted()
                .toList();
    }

    /** Names the writable data that other hosts can't see. Only containers show the volumes that an image declares. */
    Set<String> localData(List<ProjectContainer> containers) throws IOException {
        Set<String> local = new TreeSet<>();
        for (String service : config.startedServices()) {
            List<ProjectMount> mounts = new ArrayList<>(config.mounts(service));
            containers.stream()
                    .filter(container -> container.service().equals(service))
                    .flatMap(container -> container.mounts().stream())
                    .filter(mount -> mount.source().isEmpty())
                    .forEach(mounts::add);
            for (ProjectMount mount : mounts) {
                if (mount.isWritable() && isLocal(mount)) {
                    local.add(mount.describe()
                            + (mount.source().isEmpty() ? " of " + service + " at " + mount.target() : ""));
                }
            }
        }
        return local;
    }

    private boolean isLocal(ProjectMount mount) throws IOException {
        Optional<String> path = pathOf(mount);
        if (path.isPresent()) {
            return !WITHOUT_DATA.matcher(path.get()).matches() && !isShared(path.get(), commands);
        }
        return driverOf(mount).map(VolumeDriver::keepsDataHere).orElse(true);
    }

    static boolean isShared(String path, HostCommands commands) throws IOException {
        File existing = new File(path);
        while (!existing.exists()) {
            existing = Objects.requireNonNull(existing.getParentFile());
        }
        try {
            String types = commands.run("findmnt", "--noheadings", "--output=FSTYPE", "--target", existing.getPath());
            return SHARED_TYPE
                    .matcher(Streams.findLast(types.lines()).orElse("").strip())
                    .matches();
        } catch (HostCommands.CommandFailedException unknown) {
            return false;
        }
    }

    private Optional<String> pathOf(ProjectMount mount) throws IOException {
        return mount.isBind() ? Optional.of(mount.source()) : driverOf(mount).flatMap(VolumeDriver::boundPath);
    }

    /** An existing volume keeps its options, whatever the Compose file says. */
    private Optional<VolumeDriver> driverOf(ProjectMount volume) throws IOException {
        if (volume.source().isEmpty()) {
            return Optional.empty();
        }
        try {
            return ContainerEngine.DOCKER.inspect("volume", List.of(volume.source()), commands).stream()
                    .map(existing -> new VolumeDriver(existing.text("Driver"), existing.at("Options")))
                    .findFirst();
        } catch (HostCommands.CommandFailedException notCreated) {
            return config.volume(volume.source())
                    .map(defined -> new VolumeDriver(defined.text("driver"), defined.at("driver_opts")));
        }
    }

    private record VolumeDriver(String name, EngineData options) {

        Optional<String> boundPath() {
            return Optional.of(options.text("device"))
                    .filter(device ->
                            device.startsWith("/") && options.text("o").matches("(.*,)?r?bind(,.*)?"));
        }

        boolean keepsDataHere() {
            String type = options.text("type");
            return List.of("", "local").contains(name)
                    && !type.equals("tmpfs")
                    && !SHARED_TYPE.matcher(type).matches();
        }
    }
}
