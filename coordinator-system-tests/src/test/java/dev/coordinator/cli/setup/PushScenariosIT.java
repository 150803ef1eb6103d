package dev.coordinator.cli.setup;

import static org.assertj.core.api.Assertions.assertThat;

import dev.coordinator.cli.setup.FolderCopy.SetupResult;
import dev.coordinator.cli.setup.Inventory.InventoryNode;
import dev.coordinator.common.text.NodeFile;
import dev.coordinator.testing.ManualTime;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Pushes and daily renewals, on the simulated nodes of {@link RevocationSearchIT}. */
@Tag("operations")
final class PushScenariosIT {

    @TempDir
    private Path folder;

    private final ManualTime time = new ManualTime();
    private FolderCopy prod;
    private SimulatedCluster cluster;
    private Runnable duringRequest = () -> {};

    @BeforeEach
    void install() throws IOException {
        prod = new FolderCopy(folder, time);
        setup(prod, "--node=127.0.0.1:7410,127.0.0.1:7420,127.0.0.1:7430", "--app=orders", "--days=30");
        cluster = new SimulatedCluster(folder, prod.nodeFiles(), Map.of(), time);
        settle();
    }

    private SetupResult setup(FolderCopy copy, String... options) {
        return copy.setup((node, token, request) -> cluster.serve(node, token, request, duringRequest), options);
    }

    private void assertSetup(int status, String text, String... options) {
        SetupResult result = setup(prod, options);
        assertThat(result.output()).contains(text);
        assertThat(result.status()).as(result.output()).isEqualTo(status);
    }

    private void settle() {
        for (int second = 0; second < 4; second++) {
            cluster.runOneSecond(machine -> true);
        }
    }

    private SimulatedMachine node(int number) {
        return cluster.machines().get(number - 1);
    }

    private SimulatedMachine install(FolderCopy copy, String name) {
        InventoryNode node = copy.inventory().node(name).orElseThrow();
        try {
            return cluster.installJoining(node.api(), copy.fileOf(node));
        } catch (IOException failed) {
            throw new UncheckedIOException(failed);
        }
    }

    @Test
    void aNodeThatAnotherCopyHasAddedCounts() throws IOException {
        FolderCopy colleague = prod.copy();
        setup(colleague, "--node=127.0.0.1:7440");
        cluster.add(install(colleague, "n4"));
        settle();

        assertSetup(5, "The cluster has n4 at an address that this copy", "--remove=orders", "--push");

        assertThat(setup(colleague, "--remove=orders", "--push").status()).isZero();
    }

    @Test
    void aNodeThatOnlyTheClusterStillHasGetsTheRulesButNoCertificate() {
        assertSetup(0, "n3  confirmed: removed orders", "--remove=n3,orders", "--push");
        assertSetup(5, "this folder has no certificate for that", "--renew", "--push");
        node(3).crash();
        assertSetup(4, "n3  NOT confirmed", "--push");
    }

    @Test
    void aNodeThatOnlyTheFolderHasDoesNotCount() {
        setup(prod, "--node=127.0.0.1:7440");
        install(prod, "n4");

        assertSetup(0, "n4  not a node of the cluster", "--app=billing", "--push");
    }

    @Test
    void aNodeThatIsReplacedDuringAPushLeavesItIncomplete() throws IOException {
        FolderCopy outdated = prod.copy();
        int[] requests = {0};
        duringRequest = () -> {
            if (++requests[0] == 6) {
                cluster.add(install(outdated, "n1"));
                node(2).isCutOff = true;
                settle();
            }
        };

        assertSetup(4, "n1  NOT confirmed: it has joined during this push", "--remove=orders", "--push");
    }

    @Test
    void aNodeThatFailsWhileItInstallsDoesNotKeepTheRevisionFromTheOthers() {
        int[] requests = {0};
        duringRequest = () -> node(1).isCutOff |= ++requests[0] == 4;

        assertSetup(4, "n3  confirmed: removed orders", "--remove=orders", "--push");
    }

    @Test
    void aNodeFileOfARefusedCopyRevokesNothing() throws IOException {
        FolderCopy colleague = prod.copy();
        setup(prod, "--app=billing", "--push");
        assertThat(setup(colleague, "--remove=admin", "--operator=admin", "--push")
                        .status())
                .isEqualTo(5);
        setup(colleague, "--node=127.0.0.1:7440");

        cluster.add(install(colleague, "n4"));
        settle();
        settle();

        assertSetup(0, "n4  confirmed", "--push");
    }

    @Test
    void aPushFinishesWhatAnInstallOnOneNodeHasBegun() throws IOException {
        setup(prod, "--remove=admin", "--operator=admin");
        node(1).install(prod.fileOf(prod.inventory().nodes().get(0)));
        settle();

        assertSetup(0, "n3  confirmed: new token for admin", "--push");
    }

    @Test
    void aBusyNodeStopsThePush() {
        node(1).isBusy = true;

        assertSetup(
                4,
                "n1 is busy with another push than that of revision 2. No node was changed",
                "--app=billing",
                "--push");
    }

    @Test
    void aDryRunIsCheckedByTheNodes() {
        assertSetup(0, "n1  would accept it: added billing", "--app=billing", "--renew", "--push", "--dry-run");

        assertSetup(0, "Nothing has changed", "--push");
        assertThat(node(1).running().orElseThrow().access().inForce().revision())
                .isOne();
    }

    @Test
    void aDailyRenewalActsOnlyWhenItIsDueAndUntilAllNodesHaveTheirCertificates() {
        time.advance(Duration.ofDays(19));
        assertSetup(0, "Nothing has changed", "--renew-if-due");
        assertThat(node(1).running().orElseThrow().access().inForce().revision())
                .isOne();

        time.advance(Duration.ofDays(2));
        cluster.machines().forEach(machine -> machine.isCutOff = true);
        assertSetup(4, "No node has confirmed revision 2", "--renew-if-due");

        time.advance(Duration.ofDays(1));
        cluster.machines().forEach(machine -> machine.isCutOff = false);
        assertSetup(0, "n3  confirmed: new certificate until 2026-04-22", "--renew-if-due");
        assertSetup(0, "n3  would accept it: no caller or certificate changes", "--renew-if-due");
    }

    @Test
    void aDailyRenewalFailsLongBeforeItIsDueIfItsFolderIsOutdated() throws IOException {
        setup(prod.copy(), "--app=billing", "--push");

        assertSetup(5, "Replace this copy of the folder", "--renew-if-due");
    }

    @Test
    void aDailyRenewalFailsIfTheCaEndsWithTheCertificates() {
        assertSetup(0, "new certificate", "--renew", "--days=3650", "--push");
        time.advance(Duration.ofDays(3000));

        assertSetup(5, "Replace it with --replace-ca prepare", "--renew-if-due");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "--remove=orders --app=orders",
                "--app=prepared",
                "--alias=n2=lb.example",
                "--renew --days=30",
                "--replace-ca=prepare"
            })
    void aDailyRenewalNeverDeliversWhatAnOperatorHasOnlyPrepared(String change) throws IOException {
        setup(prod, change.split(" "));
        Map<String, NodeFile> prepared = prod.nodeFiles();

        assertSetup(5, "a change that no node has yet", "--renew-if-due");
        time.advance(Duration.ofDays(21));
        assertSetup(5, "a change that no node has yet", "--renew-if-due");

        assertThat(prod.nodeFiles()).isEqualTo(prepared);
        assertThat(node(1).running().orElseThrow().access().inForce().revision())
                .isOne();
        assertSetup(0, "Nothing has changed", "--push");
        assertSetup(0, "confirmed: new certificate", "--renew-if-due");
    }

    @Test
    void aDailyRenewalContinuesWhileOneNodeLacksAChangeThatWasPushed() {
        node(3).isCutOff = true;
        assertSetup(4, "Not all nodes", "--app=billing", "--push");
        node(3).isCutOff = false;
        time.advance(Duration.ofDays(21));

        assertSetup(0, "n1  confirmed: new certificate", "--renew-if-due");
    }

    @Test
    void aRenewalThatTheNodesRefuseDoesNotStayInTheFolder() throws IOException {
        setup(prod.copy(), "--app=billing", "--push");
        time.advance(Duration.ofDays(21));

        assertSetup(5, "refused", "--renew-if-due");

        assertSetup(0, "Nothing has changed");
        assertThat(prod.inventory().revision()).isOne();
    }
}
