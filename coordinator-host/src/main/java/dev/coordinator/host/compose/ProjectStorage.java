package dev.coordinator.host.compose;

import dev.coordinator.command.Risk;
import dev.coordinator.host.service.ContainerEngine;
import dev.coordinator.host.service.ContainerMount;
import dev.coordinator.host.service.EngineData;
import dev.coordinator.host.service.HostCommands;
import dev.coordinator.host.service.HostStorage;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;

/** Where a project keeps its data. It may hang on a network file system. */
public final class ProjectStorage {

    private final ComposeConfig config;
    private final HostCommands commands;
    private final HostStorage host;

    ProjectStorage(ComposeConfig config, HostCommands commands) {
        this.config = config;
        this.commands = commands;
        this.host = new HostStorage(ContainerEngine.DOCKER, commands);
    }

    /** The paths of this host that must be mounted before the project starts. systemd follows no links in them. */
    public List<String> paths() throws IOException {
        List<String> paths = new ArrayList<>(config.mountedFiles());
        paths.add(config.folder().path().toString());
        for (String service : config.startedServices()) {
            for (ContainerMount mount : config.mounts(service)) {
                HostStorage.pathOf(mount, driverOf(mount)).ifPresent(paths::add);
            }
        }
        return paths.stream()
                .filter(HostStorage::holdsData)
                .flatMap(path -> Stream.of(path, ContainerMount.withoutLinks(path)))
                .distinct()
                .sorted()
                .toList();
    }

    /** One for each folder or volume whose data other hosts can't see. */
    List<Risk> risks() throws IOException {
        Map<String, EngineData> images = ProjectImages.of(config, commands).present();
        Map<String, Risk> risks = new TreeMap<>();
        for (String service : config.startedServices()) {
            List<ContainerMount> mounts = new ArrayList<>(config.mounts(service));
            if (images.containsKey(service)) {
                mounts.addAll(volumesOf(images.get(service), service));
            }
            for (ContainerMount mount : mounts) {
                if (isLocal(mount)) {
                    Risk risk = HostStorage.riskOf(mount, service);
                    risks.putIfAbsent(risk.name(), risk);
                }
            }
        }
        return List.copyOf(risks.values());
    }

    /** An image can declare paths, each of which gets an anonymous volume unless the service mounts something there. */
    private List<ContainerMount> volumesOf(EngineData image, String service) {
        Set<String> mounted = config.targets(service);
        return image.entries("Config", "Volumes").keySet().stream()
                .map(target -> new ContainerMount("", target, true))
                .filter(volume -> !mounted.contains(volume.target())
                        && !config.service(service).has("volumes_from"))
                .toList();
    }

    /** A file system that isn't mounted now may be a shared one. */
    private boolean isLocal(ContainerMount mount) throws IOException {
        Optional<HostStorage.VolumeDriver> driver = driverOf(mount);
        return host.keepsDataHere(mount, driver)
                && ProjectMounts.unmounted(
                                HostStorage.pathOf(mount, driver).stream().toList(), commands)
                        .isEmpty();
    }

    /** An existing volume keeps its options, whatever the Compose file says. */
    private Optional<HostStorage.VolumeDriver> driverOf(ContainerMount mount) throws IOException {
        return host.driverOf(mount)
                .or(() -> config.volume(mount.source())
                        .map(defined ->
                                new HostStorage.VolumeDriver(defined.text("driver"), defined.at("driver_opts"))));
    }
}
