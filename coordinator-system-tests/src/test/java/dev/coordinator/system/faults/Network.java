package dev.coordinator.system.faults;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;

import dev.coordinator.system.harness.NetworkNamespace;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Path;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Hosts in network namespaces, with the namespace of this process as their router. Host {@code h} is 10.77.h.2.
 *
 * <p>The packets of an impaired link are routed through a TUN device, from which this process drops or delays them.
 * That needs neither a firewall nor netem, which some kernels lack. Its own links to the hosts are never impaired.
 */
final class Network {

    private static final long TUNSETIFF = 0x400454caL;
    private static final int IFF_TUN = 0x01;
    private static final int IFF_NO_PI = 0x1000;
    private static final int TCP = 6;

    private final Path folder;
    private final Map<Integer, NetworkNamespace> hosts = new HashMap<>();
    private final List<Impaired> impaired = new CopyOnWriteArrayList<>();
    private final ScheduledExecutorService sender = Executors.newSingleThreadScheduledExecutor();
    private final Random random;
    private final int device;

    /** One direction between two hosts. */
    record Link(int from, int to) {

        static Set<Link> from(Collection<Integer> senders, Collection<Integer> receivers) {
            Set<Link> links = new HashSet<>();
            senders.forEach(from -> receivers.forEach(to -> links.add(new Link(from, to))));
            links.removeIf(link -> link.from == link.to);
            return links;
        }

        static Set<Link> between(Collection<Integer> some, Collection<Integer> others) {
            Set<Link> links = from(some, others);
            links.addAll(from(others, some));
            return links;
        }
    }

    /** Impairment that is in force until it is closed. */
    final class Impaired {

        private final Set<Link> links;
        private final Impairment how;
        private final AtomicLong packets = new AtomicLong();

        private Impaired(Set<Link> links, Impairment how) {
            this.links = links;
            this.how = how;
        }

        /** Number of packets that were dropped or delayed. */
        long packets() {
            return packets.get();
        }

        void close() throws IOException, InterruptedException {
            if (impaired.remove(this)) {
                changeRoutes("del", links);
                checkRoutes();
            }
        }
    }

    Network(Path folder, Collection<Integer> numbers, long seed) throws IOException, InterruptedException {
        Shell.requireOwnNamespaces();
        this.folder = folder;
        random = new Random(seed);
        device = openDevice();
        Shell.run(folder, """
            ip link set lo up
            ip link set impaired txqueuelen 10000 up
            ip route add default dev impaired table 9
            cd /proc/sys/net/ipv4
            echo 1 >ip_forward
            echo 0 >conf/all/rp_filter
            echo 0 >conf/default/rp_filter
            echo 0 >conf/impaired/rp_filter
            """);
        for (int number : numbers) {
            NetworkNamespace host = NetworkNamespace.create(folder);
            hosts.put(number, host);
            host.run("""
                ip link add eth0 up type veth peer name host%1$d netns 1
                ip address add 10.77.%1$d.2/24 dev eth0
                ip route add default via 10.77.%1$d.1
                """.formatted(number));
            Shell.run(folder, "ip address add 10.77.%1$d.1/24 dev host%1$d; ip link set host%1$d up".formatted(number));
        }
        Threads.start("network", this::forward);
    }

    private int openDevice() {
        int descriptor = Libc.open("/dev/net/tun", Libc.O_RDWR | Libc.O_CLOEXEC);
        byte[] request = ByteBuffer.allocate(40)
                .order(ByteOrder.nativeOrder())
                .put("impaired".getBytes(US_ASCII))
                .putShort(16, (short) (IFF_TUN | IFF_NO_PI))
                .array();
        Libc.ioctl(descriptor, TUNSETIFF, request);
        return descriptor;
    }

    static String address(int host) {
        return "10.77." + host + ".2";
    }

    /** Beginning of a command line that runs a program on a host. */
    List<String> on(int host) {
        return Objects.requireNonNull(hosts.get(host)).inNetwork();
    }

    Impaired impair(Set<Link> links, Impairment how) throws IOException, InterruptedException {
        changeRoutes("add", links);
        Impaired added = new Impaired(links, how);
        impaired.add(added);
        checkRoutes();
        return added;
    }

    /** Leaves out the links that another impairment diverts. */
    private void changeRoutes(String verb, Set<Link> links) throws IOException, InterruptedException {
        String rules = links.stream()
                .filter(link -> impaired.stream().noneMatch(other -> other.links.contains(link)))
                .map(link -> "rule %s iif host%d to %s lookup 9 priority 9%n"
                        .formatted(verb, link.from(), address(link.to())))
                .collect(joining());
        Shell.run(folder, "ip -batch - <<END\n" + rules + "END");
    }

    /** Asks the kernel for the route of each link between hosts. The impaired ones, and no others, must lead here. */
    private void checkRoutes() throws IOException, InterruptedException {
        List<Link> links = List.copyOf(Link.between(hosts.keySet(), hosts.keySet()));
        String questions = links.stream()
                .map(link -> "route get %s from %s iif host%d%n"
                        .formatted(address(link.to()), address(link.from()), link.from()))
                .collect(joining());
        List<String> routes = Shell.run(folder, "ip -oneline -batch - <<END\n" + questions + "END")
                .lines()
                .toList();
        assertThat(routes).hasSameSizeAs(links);
        for (int at = 0; at < links.size(); at++) {
            Link link = links.get(at);
            assertThat(routes.get(at).contains("dev impaired"))
                    .as("whether %s is diverted: %s", link, routes.get(at))
                    .isEqualTo(impaired.stream().anyMatch(each -> each.links.contains(link)));
        }
    }

    private void forward() {
        while (!sender.isShutdown()) {
            byte[] packet = Libc.read(device, 2_048);
            if (packet[0] >> 4 == 4) { // IPv4, with the source at byte 12 and the destination at byte 16
                forward(new Link(packet[14], packet[18]), packet);
            }
        }
    }

    private void forward(Link link, byte[] packet) {
        long delayNanos = 0;
        boolean isLost = false;
        for (Impaired each : impaired) {
            if (each.links.contains(link)) {
                boolean loses = packet.length > each.how.maxBytes()
                        || random.nextInt(100) < each.how.lossPercent()
                        || isTcpTo(each.how.closedPort(), packet);
                long delays = each.how.delay().toNanos()
                        + random.nextLong(each.how.jitter().toNanos() + 1);
                if (loses || delays > 0) {
                    each.packets.incrementAndGet();
                }
                isLost |= loses;
                delayNanos += delays;
            }
        }
        if (!isLost) {
            var _ = sender.schedule(() -> Libc.write(device, packet), delayNanos, TimeUnit.NANOSECONDS);
        }
    }

    /** The protocol is at byte 9 of the IPv4 header, and the port at byte 2 of the TCP header that follows it. */
    private static boolean isTcpTo(int port, byte[] packet) {
        int tcpHeader = (packet[0] & 0x0f) * Integer.BYTES;
        return packet[9] == TCP && Short.toUnsignedInt(ByteBuffer.wrap(packet).getShort(tcpHeader + 2)) == port;
    }
}
