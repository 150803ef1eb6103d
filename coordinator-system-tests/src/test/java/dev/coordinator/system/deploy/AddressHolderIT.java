package dev.coordinator.system.deploy;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.coordinator.system.harness.NetworkNamespace;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The script {@code floating-ip} with its real holder, on the real kernel. */
final class AddressHolderIT {

    @TempDir
    Path folder;

    private NetworkNamespace host;

    @BeforeEach
    void createHost() throws Exception {
        NetworkNamespace.requireRight();
        host = NetworkNamespace.create(folder);
        host.run(
                "ip link add eth0 up type veth peer name switch; ip link set switch up; ip address add 192.0.2.2/24 dev eth0");
        host.run("ln -s '%s'/guard-$(uname -m)/primary-guard '%s'"
                .formatted(Path.of("../coordinator-cli/target").toRealPath(), folder));
        Files.createDirectory(folder.resolve("renewals"));
        String dispatch = "case ${1:-} in\n";
        String standIns = "systemd-notify() { :; }\nip() { echo >>calls; command ip \"$@\"; }\n";
        String script = Files.readString(Path.of("../deploy/network/floating-ip"));
        Files.writeString(folder.resolve("floating-ip"), script.replace(dispatch, standIns + dispatch));
    }

    @AfterEach
    void removeHost() {
        if (host != null) {
            host.close();
        }
    }

    @ParameterizedTest
    @CsvSource({"192.0.2.10/24, 192.0.2.10, 192.0.2.1", "2001:db8::10/64, 2001:db8::10, 2001:db8::1"})
    void itKeepsTheAddressWithoutAProcessUntilTheLeaseEnds(String address, String bare, String neighbour)
            throws Exception {
        keepUntilTheScriptRests(address, bare);
        assertThat(host.run("ip route get " + neighbour)).contains("dev eth0");

        setLeaseEnd(0);

        await().until(() -> host.run("ip address show to " + bare).isEmpty());
    }

    @Test
    void aChangeOfTheDeviceWakesTheScript() throws Exception {
        keepUntilTheScriptRests("192.0.2.10/24", "192.0.2.10");

        host.run("ip address delete 192.0.2.2/24 dev eth0");

        await().until(() -> host.run("ip -brief address show to 192.0.2.10").matches("lo .*\\s*"));
    }

    /** Returns when the address has outlived its lifetime of at most 3 s without a call of {@code ip}. */
    private void keepUntilTheScriptRests(String address, String bare) throws Exception {
        setLeaseEnd(5);
        Path calls = Files.createFile(folder.resolve("calls"));
        host.start("keep", "env -C '%s' bash -p ./floating-ip --keep %s eth0".formatted(folder, address));
        AtomicLong seen = new AtomicLong();
        await().during(Duration.ofSeconds(4))
                .pollInterval(Duration.ofMillis(300))
                .until(() -> {
                    setLeaseEnd(5);
                    long count = Files.size(calls);
                    return seen.getAndSet(count) == count
                            && !host.run("ip address show dev eth0 to " + bare).isEmpty();
                });
    }

    private void setLeaseEnd(int seconds) throws Exception {
        host.run("cd '%s/renewals'; echo $(($(cut -d. -f1 /proc/uptime) + %d))00 >next; mv next lease-end"
                .formatted(folder, seconds));
    }
}
