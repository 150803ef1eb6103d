package dev.coordinator.server.node.setup;

import static dev.coordinator.server.node.command.CommandException.usage;

import dev.coordinator.common.io.DurableFiles;
import dev.coordinator.common.io.ShortCommand;
import dev.coordinator.server.config.NodeConfiguration;
import dev.coordinator.server.node.command.CommandException;
import dev.coordinator.server.node.runtime.AccessFactory;
import dev.coordinator.time.Time;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Check that the node's user can use the files that a configuration names. That root can use them proves nothing. */
public record NodeUserAccess(String user, AccessProbe probe, PrintWriter warnings) {

    private static final Duration LIMIT = Duration.ofSeconds(30);

    /** Runner of the program {@code test} as a user, so that groups and ACLs count. */
    interface AccessProbe {
        boolean succeeds(String option, Path path) throws IOException;
    }

    /**
     * Checks nothing unless root calls it for a node of another user, who is the owner of the data directory.
     *
     * @throws CommandException if that user can't use a file
     */
    public static void require(NodeConfiguration configuration, PrintWriter warnings, Time time) throws IOException {
        if (!NodeUser.runsAsRoot()) {
            return;
        }
        String user =
                NodeUser.ofDataDirectory(configuration.node().dataDir()).user().getName();
        if (user.equals("root")) {
            return;
        }
        AccessProbe probe = (option, path) -> {
            ProcessBuilder test = new ProcessBuilder("runuser", "-u", user, "--", "test", option, path.toString());
            return ShortCommand.run(test, LIMIT, time).status() == 0;
        };
        new NodeUserAccess(user, probe, warnings)
                .requireFiles(filesOf(configuration, time), configuration.log().auditFile());
    }

    void requireFiles(List<Path> read, Optional<Path> written) throws IOException {
        if (!canProbe()) {
            warnings.println("Warning: it is unknown whether the user " + user
                    + " can read the files, because runuser has failed.");
            return;
        }
        List<String> faults = new ArrayList<>();
        for (Path file : read) {
            if (!probe.succeeds("-r", file)) {
                faults.add("read " + file);
            }
        }
        Optional<Path> place = written.map(DurableFiles::nearestExisting);
        if (place.isPresent() && !probe.succeeds("-w", place.get())) {
            faults.add("write " + place.get());
        }
        if (!faults.isEmpty()) {
            throw usage("the user " + user + " owns the node's data, but can't " + String.join(", or ", faults)
                    + ". Check the folders above, and run: chown " + user + " FILE");
        }
        if (user.equals(SystemService.USER)) {
            read.stream()
                    .filter(SystemService::isHiddenFile)
                    .forEach(file -> warnings.println("Warning: the unit of systemd hides " + file
                            + " from the node. Move it to /etc/coordinator."));
        }
    }

    private boolean canProbe() {
        try {
            return probe.succeeds("-d", Path.of("/"));
        } catch (IOException missing) {
            return false;
        }
    }

    private static List<Path> filesOf(NodeConfiguration configuration, Time time) throws IOException {
        List<Path> files = new ArrayList<>();
        NodeConfiguration.ApiTls api = configuration.api().tls();
        NodeConfiguration.RaftTls raft = configuration.raft().tls();
        Stream.of(api.certificate(), api.key(), api.clientCa(), raft.certificate(), raft.key(), raft.ca())
                .forEach(file -> file.ifPresent(files::add));
        if (configuration.api().access().isPresent()) {
            files.addAll(AccessFactory.requireFile(configuration.api().access().get(), time));
        }
        for (NodeConfiguration.WebhookSettings webhook : configuration.webhooks()) {
            files.addAll(webhook.secretFiles());
            webhook.caFile().ifPresent(files::add);
            webhook.headersFile().ifPresent(files::add);
        }
        return files.stream().map(Path::toAbsolutePath).distinct().toList();
    }
}
