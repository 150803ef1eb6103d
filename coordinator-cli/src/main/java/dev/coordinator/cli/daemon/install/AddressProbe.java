package dev.coordinator.cli.daemon.install;

import com.google.common.base.Splitter;
import dev.coordinator.cli.command.CommandContext;
import dev.coordinator.cli.daemon.service.FloatingAddress;
import dev.coordinator.cli.daemon.service.HostCommands;
import dev.coordinator.cli.daemon.service.UnitProperties;
import java.io.IOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.time.Duration;
import java.util.Optional;
import java.util.regex.Pattern;

/** Search for something outside the pool that has a floating address, or would take it. */
final class AddressProbe {

    private static final int DISCARD_PORT = 9;
    private static final Duration RESPONSE_TIME = Duration.ofMillis(300);
    private static final Pattern NEIGHBOUR = Pattern.compile("lladdr (\\S+) .*REACHABLE");

    private final CommandContext context;
    private final HostCommands commands;
    private final FloatingAddress address;

    AddressProbe(CommandContext context, HostCommands commands, FloatingAddress address) {
        this.context = context;
        this.commands = commands;
        this.address = address;
    }

    /** A keepalived in the state BACKUP doesn't have the address yet. */
    Optional<String> keepalivedWarning() throws IOException {
        String config = new HostPlan(context.root(), commands)
                .read("/etc/keepalived/keepalived.conf")
                .orElse("");
        if (!Splitter.onPattern("[\\s/{}]").splitToList(config).contains(address.subject())) {
            return Optional.empty();
        }
        UnitProperties unit = UnitProperties.of(commands, "keepalived.service", "ActiveState,UnitFileState");
        return Optional.of("keepalived on this host manages " + address.subject()
                        + " too. Remove the address from its configuration, or run: systemctl disable --now keepalived")
                .filter(text -> unit.is("ActiveState", "active") || unit.is("UnitFileState", "enabled"));
    }

    Optional<String> neighbourWarning() throws InterruptedException {
        return neighbour()
                .map(found -> "A machine outside the pool has " + address.subject() + ": " + found
                        + ". If keepalived runs there, stop it. Otherwise two hosts will have the address.");
    }

    /**
     * Returns the hardware address of another machine that has the address. An empty packet lets the kernel ask for it, and no
     * firewall hides the response.
     */
    Optional<String> neighbour() throws InterruptedException {
        try (DatagramSocket socket = new DatagramSocket()) {
            if (!address.isOnLink()) {
                return Optional.empty();
            }
            commands.run("ip", "neighbour", "flush", "to", address.subject());
            socket.send(new DatagramPacket(new byte[0], 0, address.address(), DISCARD_PORT));
            context.time().sleep(RESPONSE_TIME);
            return NEIGHBOUR
                    .matcher(commands.run("ip", "neighbour", "show", "to", address.subject()))
                    .results()
                    .findFirst()
                    .map(found -> found.group(1));
        } catch (IOException cannotAsk) {
            return Optional.empty();
        }
    }
}
