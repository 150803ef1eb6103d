package dev.coordinator.system.deploy;

import static org.assertj.core.api.Assertions.assertThat;

import dev.coordinator.system.harness.NetworkNamespace;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Where the script {@code floating-ip} puts its address while the network of its host changes. The kernel is real. The script
 * has a controlled clock, and makes the next change of the test in place of each pause.
 */
final class AddressPlacementIT {

    private static final String CREATE_DEVICE = "ip link add eth0 up type veth peer name switch; ip link set switch up";
    private static final String ADD_OWN = "ip address add 192.0.2.2/24 dev eth0";
    private static final String OWN = "eth0 192.0.2.2/24";
    private static final String FLOATING = "eth0 192.0.2.10/24";
    private static final String WITHOUT_PREFIX = "eth0 192.0.2.10/32";
    private static final String ASIDE = "lo 192.0.2.10/32";

    private static final String STAND_INS = """
            pauses=0
            read_clock() { now=$((pauses * 50)); }
            systemd-notify() { :; }
            arping() { echo iputils; }
            rest() { sleep; }
            exec 3<changes
            sleep() {
                local change
                pauses=$((pauses + 1))
                [[ $state ]] || return 0
                ip -oneline address | awk '$4 !~ /^(127|::1|fe80)/ { printf "%s %s, ", $2, $4 }' | sed 's/, $//' >>addresses
                echo >>addresses
                read -r -u 3 change || exit 0
                sh -ec "$change" 2>&1 || { echo "failed: $change"; exit 1; }
            }
            """;

    enum Form {
        UNIT,
        PROGRAM
    }

    @TempDir
    Path folder;

    private NetworkNamespace host;
    private String log = "";

    @BeforeEach
    void createHost() throws Exception {
        NetworkNamespace.requireRight();
        host = NetworkNamespace.create(folder);
        host.run(CREATE_DEVICE + "; echo 0 | tee /proc/sys/net/ipv4/conf/*/promote_secondaries");
        String script = Files.readString(Path.of("../deploy/network/floating-ip"));
        String dispatch = "case ${1:-} in\n";
        assertThat(script).containsOnlyOnce(dispatch);
        Files.writeString(folder.resolve("floating-ip"), script.replace(dispatch, STAND_INS + dispatch));
        Files.writeString(Files.createDirectory(folder.resolve("renewals")).resolve("lease-end"), "100000\n");
        Path guard = Files.writeString(folder.resolve("primary-guard"), "#!/bin/sh\necho \"$@\"\n");
        assertThat(guard.toFile().setExecutable(true)).isTrue();
    }

    @AfterEach
    void removeHost() {
        if (host != null) {
            host.close();
        }
    }

    @ParameterizedTest
    @EnumSource
    void afterARestartOfTheNetworkItWaitsForTheHostsOwnAddress(Form form) throws Exception {
        host.run(ADD_OWN);

        assertThat(keep(form, "192.0.2.10/24", "ip address flush dev eth0", ADD_OWN))
                .containsExactly(OWN + ", " + FLOATING, ASIDE, OWN + ", " + FLOATING);
        assertThat(host.run("ip route get 192.0.2.1")).contains("src 192.0.2.2 ");
    }

    @ParameterizedTest
    @EnumSource
    void aDeviceWithoutCarrierGetsNoAddress(Form form) throws Exception {
        host.run("ip link set switch down");

        assertThat(keep(form, "192.0.2.10/24", ADD_OWN, "ip link set switch up", "ip link set switch down"))
                .containsExactly(ASIDE, ASIDE + ", " + OWN, OWN + ", " + FLOATING, ASIDE + ", " + OWN);
    }

    @ParameterizedTest
    @EnumSource
    void aMissingDeviceIsALostLink(Form form) throws Exception {
        host.run(ADD_OWN);

        assertThat(keep(form, "192.0.2.10/24", "ip link delete eth0", CREATE_DEVICE + "; " + ADD_OWN))
                .containsExactly(OWN + ", " + FLOATING, ASIDE, OWN + ", " + FLOATING);
    }

    @ParameterizedTest
    @EnumSource
    void anOwnAddressThatComesLaterTakesTheNetworkOver(Form form) throws Exception {
        List<String> addresses = keep(
                form,
                "192.0.2.10/24",
                ADD_OWN + "; ip route add default via 192.0.2.1",
                "ip route get 198.51.100.7 | grep 'src 192.0.2.2 '");

        assertThat(addresses.get(0)).isEqualTo("eth0 192.0.2.10/24");
        assertThat(addresses.get(1).split(", ")).containsExactlyInAnyOrder(OWN, WITHOUT_PREFIX);
        assertThat(addresses.get(2)).isEqualTo(OWN + ", " + FLOATING);
        assertThat(host.run("ip route get 198.51.100.7")).contains("via 192.0.2.1", "src 192.0.2.2 ");
    }

    @ParameterizedTest
    @EnumSource
    void connectionsOfTheHostToItComeFromTheOwnAddress(Form form) throws Exception {
        host.run(ADD_OWN);

        assertThat(keep(form, "192.0.2.10/24", "ip route get 192.0.2.10 | grep 'src 192.0.2.2 '"))
                .containsOnly(OWN + ", " + FLOATING);
    }

    @ParameterizedTest
    @EnumSource
    void anOwnAddressThatIsReplacedBetweenTwoLooksBecomesTheFirstAgain(Form form) throws Exception {
        host.run(ADD_OWN + "; ip route add default via 192.0.2.1");

        List<String> addresses = keep(
                form,
                "192.0.2.10/24",
                "ip address delete 192.0.2.2/24 dev eth0; " + ADD_OWN,
                "ip route get 198.51.100.7 | grep 'src 192.0.2.2 '");

        assertThat(addresses.get(2)).isEqualTo(OWN + ", " + FLOATING);
        assertThat(host.run("ip route get 198.51.100.7")).contains("via 192.0.2.1", "src 192.0.2.2 ");
    }

    @Test
    void ifTheKernelCannotSpareTheOwnAddressANewOneGetsNoPrefix() throws Exception {
        host.run(ADD_OWN + "; mount --bind -o ro /proc/sys /proc/sys");

        assertThat(keep(Form.PROGRAM, "192.0.2.10/24")).containsExactly(OWN + ", " + WITHOUT_PREFIX);
    }

    @Test
    void removingTheFirstAddressOfANetworkLeavesTheOthers() throws Exception {
        host.run("ip address add 192.0.2.10/24 dev eth0 valid_lft 10 preferred_lft 10; " + ADD_OWN);

        runScript("--remove 192.0.2.10");

        assertThat(host.hasAddress("192.0.2.10")).isFalse();
        assertThat(host.hasAddress("192.0.2.2")).isTrue();
    }

    @ParameterizedTest
    @CsvSource({"192.0.2.10/8", "192.0.2.10/29", "192.0.2.10/32"})
    void anotherPrefixChangesNoRoute(String address) throws Exception {
        host.run(ADD_OWN);

        assertThat(keep(Form.UNIT, address)).containsExactly(OWN + ", " + WITHOUT_PREFIX);
    }

    @ParameterizedTest
    @CsvSource({"198.51.100.2/29, 198.51.100.1", "2001:db8:1::10/64, 2001:db8:1::1"})
    void anAddressInAForeignNetworkReachesItsNeighbours(String address, String neighbour) throws Exception {
        host.run(ADD_OWN + "; ip address add 2001:db8::2/64 dev eth0 nodad");

        assertThat(keep(Form.UNIT, address, "ip route get " + neighbour))
                .allMatch(all -> all.contains("eth0 " + address));
    }

    @ParameterizedTest
    @CsvSource({"192.0.2.2/32, 192.0.2.10/24, 192.0.2.1", "2001:db8::2/128, 2001:db8::10/64, 2001:db8::1"})
    void anOwnAddressWithoutARouteIsNoNetwork(String own, String address, String neighbour) throws Exception {
        host.run("ip address add " + own + " dev eth0");

        List<String> addresses = keep(Form.UNIT, address, "ip route get " + neighbour);

        assertThat(addresses).allMatch(all -> all.contains("eth0 " + address));
    }

    @ParameterizedTest
    @CsvSource({"198.51.100.11/24, 198.51.100.10/24", "2001:db8::11/64, 2001:db8::10/64"})
    void itStopsWaitingForAnAddressThatAnotherToolHasRemoved(String other, String address) throws Exception {
        host.run(ADD_OWN + "; ip address add " + other + " dev eth0");

        List<String> addresses =
                keep(Form.UNIT, address, "ip address delete " + other + " dev eth0" + "\n:".repeat(11));

        assertThat(addresses.get(11)).startsWith("lo ");
        assertThat(addresses.get(12)).isEqualTo(OWN + ", eth0 " + address);
    }

    @Test
    void ifTheKernelCannotSpareTheOwnAddressItWarnsAndKeepsItsPrefix() throws Exception {
        host.run("mount --bind -o ro /proc/sys /proc/sys");

        List<String> addresses = keep(Form.PROGRAM, "192.0.2.10/24", ADD_OWN);

        assertThat(addresses.get(1)).isEqualTo("eth0 192.0.2.10/24, " + OWN);
        assertThat(log).containsOnlyOnce("promote_secondaries=1");
    }

    @Test
    void theOnlyAddressOfADeviceKeepsItsRoutesWithoutCarrier() throws Exception {
        assertThat(keep(
                        Form.UNIT,
                        "192.0.2.10/24",
                        "ip route add default via 192.0.2.1; ip link set switch down",
                        "ip link set switch up",
                        "ip route get 198.51.100.7"))
                .containsOnly("eth0 192.0.2.10/24");
    }

    @Test
    void theHostsOwnCopyOnLoopbackGetsNoLifetime() throws Exception {
        host.run(ADD_OWN + "; ip address add 192.0.2.10/32 dev lo");

        assertThat(keep(Form.UNIT, "192.0.2.10/24", "ip link set switch down"))
                .containsExactly(ASIDE + ", " + OWN + ", " + FLOATING, ASIDE + ", " + OWN);
        assertThat(host.run("ip address show dev lo to 192.0.2.10")).contains("valid_lft forever");
    }

    @Test
    void aDeletedAddressIsLoggedAndReturns() throws Exception {
        host.run(ADD_OWN);

        assertThat(keep(Form.UNIT, "192.0.2.10/24", "ip address delete 192.0.2.10/24 dev eth0"))
                .containsOnly(OWN + ", " + FLOATING);
        assertThat(log).containsSubsequence("is up", "was gone", "is up");
    }

    @Test
    void announcementsOutlastAPortThatBlocks() throws Exception {
        keep(Form.UNIT, "192.0.2.10/24", ":\n".repeat(8) + "echo forwarding", ":", ":", ":");

        assertThat(log).containsSubsequence("forwarding", "--announce 192.0.2.10 eth0");
    }

    /** Returns the addresses of the host before the first change, and after each. */
    private List<String> keep(Form form, String address, String... changes) throws Exception {
        Files.write(folder.resolve("changes"), List.of(changes));
        log = runScript((form == Form.UNIT ? "--keep " : "") + address + " eth0");
        String bare = address.substring(0, address.indexOf('/'));
        if (form == Form.UNIT) {
            runScript("--remove " + bare);
        }
        assertThat(host.run("ip address show dynamic to " + bare)).isEmpty();
        return Files.readAllLines(folder.resolve("addresses"));
    }

    private String runScript(String arguments) throws Exception {
        return host.run("cd '%s'; touch changes; COORDINATOR_EPOCH=1 FLOATING_IP_LIFETIME=10 bash -p ./floating-ip %s"
                .formatted(folder, arguments));
    }
}
