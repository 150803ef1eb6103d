package dev.coordinator.host.install;

import dev.coordinator.command.CommandContext;
import dev.coordinator.host.service.FloatingAddress;
import dev.coordinator.host.service.HostCommands;
import java.io.IOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.time.Duration;
import java.util.Optional;
import java.util.regex.Pattern;

/** Search for another machine that has a floating address. */
record AddressProbe(CommandContext context, HostCommands commands, FloatingAddress address) {

    private static final int DISCARD_PORT = 9;
    private static final Duration RESPONSE_TIME = Duration.ofMillis(300);
    private static final Pattern NEIGHBOUR = Pattern.compile("lladdr (\\S+) .*REACHABLE");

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
