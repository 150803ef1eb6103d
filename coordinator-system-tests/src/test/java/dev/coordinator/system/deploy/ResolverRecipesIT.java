package dev.coordinator.system.deploy;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.coordinator.system.harness.NetworkNamespace;
import dev.coordinator.testing.InstalledTools;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * The recipes of docs/guide/dns.md, unchanged, in the real programs. They run on one host, with 10.0.0.3, a node that has
 * no majority. On a second host, a healthy node serves 10.0.0.1 and 10.0.0.2.
 */
@Tag("integration")
final class ResolverRecipesIT {

    private static final Path ROOT = Path.of("..").toAbsolutePath().normalize();
    private static final Duration PATIENCE = Duration.ofSeconds(60);
    private static final String ZONE = ".primary.coordinator.internal";
    private static final List<NetworkNamespace> HOSTS = new ArrayList<>();

    @TempDir
    static Path folder;

    private static NetworkNamespace cluster;
    private static NetworkNamespace host;

    @BeforeAll
    static void start() throws Exception {
        InstalledTools.require("dig");
        InstalledTools.require("curl");
        NetworkNamespace.requireRight();
        cluster = NetworkNamespace.create(folder.resolve("cluster"));
        HOSTS.add(cluster);
        host = NetworkNamespace.create(folder.resolve("host"));
        HOSTS.add(host);
        host.connect(cluster);
        host.run("ip address add 10.0.0.3/24 dev eth0");
        cluster.run("ip address add 10.0.0.1/24 dev eth0");
        startNode(cluster, "healthy", 1, "0.0.0.0");
        startNode(host, "alone", 3, "10.0.0.3");
        await().atMost(PATIENCE).untilAsserted(() -> cluster.run("curl -fsS http://127.0.0.1:7402/v1/pools"));
        await().atMost(PATIENCE).untilAsserted(() -> host.run("dig @10.0.0.3 -p 7453 coordinator.internal SOA"));
        cluster.run("ip address add 10.0.0.2/24 dev eth0");
        post("billing/instances/a:checkIn", "{\"address\": \"10.0.0.7:8080\"}");
        post("billing/instances/b:checkIn", "{}");
        cluster.run("curl -fsS -X PATCH -H 'Content-Type: application/json' -d '{\"leaseTtlMs\": 600000}'"
                + " http://127.0.0.1:7402/v1/pools/billing/settings");
        post("billing/instances/a:checkIn", "{\"address\": \"10.0.0.7:8080\"}");
    }

    private static void startNode(NetworkNamespace where, String name, int nodes, String dns) throws Exception {
        StringBuilder text = new StringBuilder("""
                node: {id: n0, data_dir: "%s"}
                http: {listen: "127.0.0.1:7402"}
                dns: {listen: "%s:7453"}
                cluster:
                  id: %s
                  nodes:
                """.formatted(folder.resolve(name), dns, name));
        for (int i = 0; i < nodes; i++) {
            text.append("    - {id: n%1$d, raft: \"127.0.0.1:74%1$d1\", api: \"127.0.0.1:74%1$d0\"}\n".formatted(i));
        }
        Path file = Files.writeString(folder.resolve(name + ".yaml"), text);
        Path server = ROOT.resolve("deploy/bin/coordinator-server");
        where.run(server + " bootstrap --config " + file);
        where.start(name, server + " --config " + file);
    }

    @AfterAll
    static void stop() {
        HOSTS.forEach(NetworkNamespace::close);
    }

    @Test
    void addressThatTheMachineGotLaterAnswersOverUdp() throws Exception {
        await().atMost(PATIENCE)
                .untilAsserted(() ->
                        assertThat(dig("@10.0.0.2 -p 7453", "billing" + ZONE)).isEqualTo("10.0.0.7"));
    }

    @Test
    void coreDnsAvoidsTheNodeWithoutAMajority() throws Exception {
        host.start("coredns", InstalledTools.require("coredns") + " -dns.port 5301 -conf " + recipe("Corefile"));

        // CoreDNS chooses a node at random, so by chance this would succeed in one of 190,000 attempts.
        await().atMost(PATIENCE).untilAsserted(() -> {
            for (int i = 0; i < 30; i++) {
                assertThat(dig("@127.0.0.1 -p 5301 +time=1", "billing" + ZONE)).isEqualTo("10.0.0.7");
            }
        });
    }

    @Test
    void unboundAsksAnotherNodeAfterServfail() throws Exception {
        Path settings = Files.writeString(
                folder.resolve("unbound.conf"),
                """
                server:
                    port: 5304
                    username: ""
                    chroot: ""
                    pidfile: ""
                    use-syslog: no
                """ + Files.readString(recipe("/etc/unbound/unbound.conf.d/coordinator-zone.conf")));
        host.start("unbound", InstalledTools.require("unbound") + " -d -c " + settings);

        await().atMost(PATIENCE).untilAsserted(() -> {
            for (int i = 0; i < 30; i++) {
                assertThat(dig("@127.0.0.1 -p 5304", "billing" + ZONE)).isEqualTo("10.0.0.7");
            }
        });
    }

    @Test
    void resolvedSendsOnlyTheZoneThroughDnsmasq() throws Exception {
        Path resolved = InstalledTools.require("systemd-resolved");
        Path networkd = Path.of("/lib/systemd/systemd-networkd");
        InstalledTools.require(Files.isExecutable(networkd), "systemd-networkd");
        String dnsmasq = InstalledTools.require("dnsmasq") + " -k --pid-file= -u root --no-hosts";
        host.start(
                "dnsmasq",
                dnsmasq + " -C " + recipe("/etc/dnsmasq.d/coordinator.conf") + " -C "
                        + recipe("/etc/dnsmasq.d/local.conf"));
        host.start(
                "usual",
                dnsmasq + " -C /dev/null --no-resolv -p 5302 --host-record=www.example,192.0.2.80 --address=/#/");
        Path settings = Files.writeString(folder.resolve("resolved.conf"), """
                [Resolve]
                DNS=127.0.0.1:5302
                FallbackDNS=
                LLMNR=no
                MulticastDNS=no
                DNSStubListener=no
                DNSStubListenerExtra=127.0.0.1:5303
                """);
        // A read-only /sys tells networkd not to wait for udev.
        host.run("""
                mount -t tmpfs tmpfs /run; mount -t tmpfs -o mode=755 tmpfs /etc/systemd; mount -t sysfs -o ro sysfs /sys
                umask 022; mkdir /run/systemd /etc/systemd/network
                { grep -v '^systemd-' /etc/passwd; printf '%%s::/:/bin/false\\n' systemd-resolve:x:64998:64998 systemd-network:x:64999:64999; } >/run/passwd
                mount --bind /run/passwd /etc/passwd
                install -m 644 %s %s /etc/systemd/network; install -m 644 %s /etc/systemd
                """.formatted(
                        recipe("/etc/systemd/network/coordinator.netdev"),
                        recipe("/etc/systemd/network/coordinator.network"),
                        settings));
        host.start("networkd", networkd.toString());
        host.start("resolved", resolved.toString());

        await().atMost(PATIENCE)
                .untilAsserted(() -> assertThat(dig("@127.0.0.1 -p 5303", "billing" + ZONE))
                        .as(host.output("networkd") + host.output("resolved") + host.output("dnsmasq"))
                        .isEqualTo("10.0.0.7"));
        await().atMost(PATIENCE)
                .untilAsserted(() ->
                        assertThat(dig("@127.0.0.1 -p 5303", "www.example")).isEqualTo("192.0.2.80"));
    }

    @Test
    void haproxyForgetsAPrimaryThatHasLeft() throws Exception {
        Path haproxy = InstalledTools.require("haproxy");
        Path application = Files.writeString(folder.resolve("application.cfg"), """
                frontend application
                    mode http
                    bind :8080
                    timeout client 5s
                    http-request return status 200
                """);
        cluster.start("application", haproxy + " -db -f " + application);
        post("shop/instances/a:checkIn", "{\"address\": \"10.0.0.1:8080\"}");
        host.start("haproxy", haproxy + " -db -f " + recipe("haproxy.cfg"));
        String request = "curl -s -m 5 -o /dev/null -w '%{http_code}' http://127.0.0.1:8000/ || true";
        await().atMost(PATIENCE).until(() -> host.run(request).equals("200"));

        post("shop/instances/a:leave", "{}");

        // Without the recipe's hold lines it needs 30 s.
        await().atMost(Duration.ofSeconds(15)).until(() -> host.run(request).equals("000"));
    }

    private static String dig(String options, String name) throws Exception {
        return host.run("dig +short +tries=1 " + options + " " + name);
    }

    private static void post(String path, String body) throws Exception {
        cluster.run("curl -fsS -H 'Content-Type: application/json' -d '" + body + "' http://127.0.0.1:7402/v1/pools/"
                + path);
    }

    /** Saves the block of the page that begins with this file name in a comment. */
    private static Path recipe(String file) throws IOException {
        Matcher block = Pattern.compile("(?s)\n(# " + Pattern.quote(file) + "\n.*?)```")
                .matcher(Files.readString(ROOT.resolve("docs/guide/dns.md")));
        assertThat(block.find()).as(file).isTrue();
        return Files.writeString(folder.resolve(Path.of(file).getFileName()), block.group(1));
    }
}
