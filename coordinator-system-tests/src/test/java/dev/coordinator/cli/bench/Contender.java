package dev.coordinator.cli.bench;

import dev.coordinator.system.harness.MeasuredRelease;
import dev.coordinator.system.harness.ServerProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** Product that a benchmark of a site measures, with the settings of its nodes and clients. */
enum Contender {
    PRESENT,
    /** The release that {@code -Dupgrade.from} names. */
    EARLIER,
    ETCD,
    /** With {@code GOMAXPROCS=1}. */
    ETCD_ONE_THREAD,
    /** With {@link PatientEtcdClients}. */
    ETCD_PATIENT,
    ETCD_ONE_THREAD_PATIENT;

    /** Those that a property lists. By default, the available releases and these variants of etcd. */
    static List<Contender> chosenBy(String property, Contender... etcdVariants) {
        String names = System.getProperty(property, "");
        if (!names.isEmpty()) {
            return Stream.of(names.split(","))
                    .map(Contender::valueOf)
                    .distinct()
                    .toList();
        }
        boolean hasEarlier = MeasuredRelease.available().contains(MeasuredRelease.EARLIER);
        return Stream.concat(hasEarlier ? Stream.of(PRESENT, EARLIER) : Stream.of(PRESENT), Stream.of(etcdVariants))
                .toList();
    }

    boolean isEtcd() {
        return this != PRESENT && this != EARLIER;
    }

    /** Starts three new nodes. Calls with the same folder share one installation of the earlier release. */
    ContenderNodes start(Path folder) throws IOException, InterruptedException {
        return switch (this) {
            case PRESENT -> ContenderNodes.ofCoordinator(ServerProcess.THIS_RELEASE, folder);
            case EARLIER -> ContenderNodes.ofCoordinator(installEarlierOnce(folder.resolve("earlier")), folder);
            case ETCD, ETCD_PATIENT -> ContenderNodes.ofEtcd(Map.of(), folder);
            case ETCD_ONE_THREAD, ETCD_ONE_THREAD_PATIENT -> ContenderNodes.ofEtcd(Map.of("GOMAXPROCS", "1"), folder);
        };
    }

    private static Path installEarlierOnce(Path root) throws IOException {
        return Files.exists(root) ? root : MeasuredRelease.EARLIER.install(root).root();
    }

    /** Returns the clients for one {@link Site}. */
    SiteInstance.Connector clients(ChannelOpener channels) {
        return switch (this) {
            case PRESENT, EARLIER ->
                (instance, node, loop, listener) ->
                        new CheckInClient.SessionCheckInClient(channels.open(instance, node, loop), loop, listener);
            case ETCD, ETCD_ONE_THREAD ->
                (instance, node, loop, listener) ->
                        new EtcdSiteClient(channels.open(instance, node, loop), loop, listener);
            case ETCD_PATIENT, ETCD_ONE_THREAD_PATIENT -> new PatientEtcdClients(channels);
        };
    }
}
