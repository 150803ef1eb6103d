package dev.coordinator.host.service;

import com.google.common.net.InetAddresses;
import java.io.IOException;
import java.net.InetAddress;
import java.util.List;
import java.util.regex.Pattern;

/**
 * Address that this host has now.
 *
 * @param isFloating whether it has a lifetime as short as the script {@code floating-ip} gives it
 */
record HostAddress(String device, InetAddress address, int prefix, boolean isFloating) {

    private static final Pattern LINE =
            Pattern.compile("(?m)^\\d+: (\\S+) +inet6? ([\\p{XDigit}.:]+)/(\\d+) .*valid_lft (\\w+)");
    private static final Pattern AT_MOST_TEN_SECONDS = Pattern.compile("(\\d|10)sec");

    static List<HostAddress> all(HostCommands commands) throws IOException {
        return LINE.matcher(commands.run("ip", "-oneline", "address", "show"))
                .results()
                .map(line -> new HostAddress(
                        line.group(1),
                        InetAddresses.forString(line.group(2)),
                        Integer.parseInt(line.group(3)),
                        AT_MOST_TEN_SECONDS.matcher(line.group(4)).matches()))
                .toList();
    }

    static int bitsOf(InetAddress address) {
        return Byte.SIZE * address.getAddress().length;
    }

    boolean networkContains(InetAddress other) {
        return bitsOf(other) == bitsOf(address)
                && InetAddresses.toBigInteger(address)
                                .xor(InetAddresses.toBigInteger(other))
                                .bitLength()
                        <= bitsOf(address) - prefix;
    }

    String describe() {
        return InetAddresses.toAddrString(address) + "/" + prefix + " on " + device;
    }
}
