package dev.coordinator.server.node.setup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import dev.coordinator.common.text.NodeFile;
import dev.coordinator.common.text.NodeFile.NodeLayout;
import dev.coordinator.common.text.RevisionHistory;
import dev.coordinator.common.text.RevokedTokens;
import dev.coordinator.server.cluster.HostPort;
import dev.coordinator.server.config.ConfigurationText;
import dev.coordinator.server.config.NodeConfiguration.ClusterNode;
import dev.coordinator.server.node.command.CommandException;
import dev.coordinator.server.node.command.ServerExitStatus;
import dev.coordinator.server.node.setup.InstallFacts.FoundData;
import dev.coordinator.server.node.setup.InstallFacts.InstalledNode;
import dev.coordinator.server.node.setup.InstallFacts.PemText;
import dev.coordinator.server.node.setup.InstallPlan.CreateNode;
import dev.coordinator.server.node.setup.InstallPlan.UpdateNode;
import dev.coordinator.server.node.setup.NodeInstallPlanner.NodeInstallRequest;
import dev.coordinator.server.revision.InstalledAccessRules;
import dev.coordinator.server.tls.TestAuthority;
import dev.coordinator.testing.ManualTime;
import java.io.IOException;
import java.net.InetAddress;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Test;

/**
 * The rules by which {@code install} accepts or refuses a node file. Each test changes some fields of the
 * usual case: n1 is installed with revision 1, and gets revision 2, which adds the caller billing.
 */
final class NodeInstallPlannerTest {

    /** The checks compare only issuers and times, so the certificate of a CA also stands in for that of its node. */
    private static final String CA = new TestAuthority("prod").certificate();

    private static final String OTHER_CA = new TestAuthority("other").certificate();
    private static final String RESTORED = "restored-1-0123456789abcdef";
    private static final String NODES = "n1=127.0.0.1:7400,n2=far.example:7400";
    private static final Path ETC = Path.of("/etc/coordinator");
    private static final Path BACKUP = Path.of("monday.backup");

    /** The addresses that no machine has are those of multicast. Nothing is sent. */
    private static final Map<String, String> HOSTS =
            Map.of("far.example", "233.252.0.2", "debian.example", "127.0.1.1");

    // The file.
    private String clusterId = "prod";
    private String nodes = NODES;
    private RevisionHistory history = history("12");
    private String access = rules("app", "billing");
    private String ca = CA;
    private boolean joins;
    private boolean hasOtherNodes;
    private NodeLayout layout = NodeLayout.NONE;

    // The machine.
    private boolean isInstalled = true;
    private boolean isRunning;
    private boolean hasData = true;
    private String installedClusterId = "prod";
    private String installedHost = "127.0.0.1";
    private String installedRules = installedRules(history("1"));
    private RevokedTokens revoked = RevokedTokens.NONE;
    private RevisionHistory pushed = RevisionHistory.NONE;
    private final ConfigurationText text = new ConfigurationText();

    NodeInstallPlannerTest() {
        text.set("node.id", "n1");
        text.set("raft.tls.ca", ETC.resolve("tls/ca.crt"));
        text.set("api.access", ETC.resolve("access.yaml"));
    }

    @Test
    void anInstalledNodeGetsTheNewFilesWithoutARestart() throws IOException {
        assertThat(plan().callers()).containsExactly("added billing");
        assertThat(plan().warnings()).isEmpty();
        assertThat(update().changesConfiguration()).isFalse();
        assertThat(update().needsRestart()).isFalse();
    }

    @Test
    void aNewSiteOrRoleChangesTheConfigurationAndRestartsTheNode() throws IOException {
        layout = new NodeLayout("", "", Optional.of("fra"), Optional.of(true));

        assertThat(update().text().find("node.site")).contains("fra");
        assertThat(update().text().find("node.witness")).contains("true");
        assertThat(update().needsRestart()).isTrue();
    }

    @Test
    void onlyAMoveThatSetupHasRecordedChangesTheAddress() throws IOException {
        installedHost = "127.0.0.2";
        assertThat(update().changesConfiguration()).isFalse();

        layout = new NodeLayout("", "n1=127.0.0.2:7400", Optional.empty(), Optional.empty());

        assertThat(update().text().yaml()).contains("127.0.0.1:7400").doesNotContain("127.0.0.2");
        assertThat(update().needsRestart()).isTrue();
    }

    @Test
    void aNodeWhoseNameIsALoopbackAddressListensOnAllUnlessTheOperatorHasChosenOne() throws IOException {
        nodes = NODES.replace("127.0.0.1", "debian.example");
        installedHost = "debian.example";
        assertThat(update().text().find("api.listen")).contains("0.0.0.0:7400");

        text.set("api.listen", "127.0.0.1:7400");

        assertThat(update().changesConfiguration()).isFalse();
    }

    @Test
    void aConfigurationWithoutAccessRulesIsRepairedOnRequest() throws IOException {
        text.remove("api.access");

        assertRefused("has no api.access");
        assertThat(update("--overwrite").text().yaml()).contains("access.yaml", "127.0.0.1:7402");
        assertThat(update("--overwrite").needsRestart()).isTrue();
    }

    @Test
    void otherAccessRulesInTheConfigurationCauseAWarning() throws IOException {
        text.set("api.access", "/srv/access.yaml");

        assertThat(plan().warnings()).singleElement().asString().contains("NOT in force");
    }

    @Test
    void theFileOfAnotherNodeOrMachineIsRefused() {
        text.set("node.id", "n2");
        assertRefused(() -> planner().requireSameNode(text, true), "this machine is node n2");

        newMachine();
        nodes = "n1=far.example:7400";
        assertRefused("not an address of this machine");
    }

    @Test
    void anotherCaIsRefusedAndSoIsASkippedStepOfReplacingIt() throws IOException {
        ca = OTHER_CA;
        assertRefused("skips a step");
        assertThat(plan("--overwrite").step()).isInstanceOf(UpdateNode.class);

        history = history("ab");
        assertRefused("belongs to another cluster", "--overwrite");
    }

    @Test
    void aFileThatDoesNotDescendFromTheInstalledRevisionNeedsOverwrite() throws IOException {
        history = history("ab");

        assertRefused("doesn't descend from revision 1");
        assertThat(plan("--overwrite").replacesRules()).isTrue();
    }

    @Test
    void aFileThatHasMissedAPushToMovedDataNeedsOverwrite() throws IOException {
        isInstalled = false;
        joins = true;
        pushed = history("1a");

        assertRefused("doesn't descend from revision 2");
        assertThat(plan("--overwrite").step()).isEqualTo(new CreateNode(NODES, false, Optional.of("prod")));
    }

    @Test
    void aRevokedTokenIsRefusedEvenWithOverwrite() {
        revoked = new RevokedTokens(List.of("b".repeat(12)));

        assertRefused("revoked, for billing", "--overwrite");
    }

    @Test
    void aCallerThatTheFileLacksIsRemoved() throws IOException {
        access = rules("billing");

        assertThat(plan().callers()).containsExactly("added billing", "removed app");
    }

    @Test
    void aNodeWithoutHistoryAcceptsAHigherNumberWithAWarning() throws IOException {
        installedRules = installedRules(RevisionHistory.NONE);
        history = RevisionHistory.NONE;

        assertThat(plan().warnings()).singleElement().asString().contains("may be from an outdated copy");
    }

    @Test
    void aFileWithoutHistoryChangesNoCallerOfANodeThatHasOne() throws IOException {
        history = RevisionHistory.NONE;
        assertRefused("was written by release 1.1.0");
        assertThat(plan("--overwrite").callers()).containsExactly("added billing");

        access = rules("app");
        assertThat(plan().callers()).isEmpty();
    }

    @Test
    void theFileOfARestoredClusterNeedsRestoreOrJoin() throws IOException {
        clusterId = RESTORED;
        assertRefused("Add --restore BACKUP");
        assertRefused("Add --restore BACKUP", "--join");
        assertThat(plan("--restore").step()).isEqualTo(new CreateNode(NODES, false, Optional.of(RESTORED)));

        hasData = false;
        assertThat(plan("--join").step()).isEqualTo(new CreateNode(NODES, true, Optional.of(RESTORED)));

        newMachine();
        assertRefused("Add --restore BACKUP");
    }

    @Test
    void aRunningNodeIsNotRestoredButARepeatedRestoreKeepsItsData() throws IOException {
        clusterId = RESTORED;
        isRunning = true;
        assertRefused("still runs", "--restore");

        installedClusterId = RESTORED;

        assertThat(update("--restore").restoredFrom()).contains(BACKUP);
    }

    @Test
    void editedRulesAreOnlyReplacedOnRequest() throws IOException {
        installedRules += "open: [health]\n";

        assertThat(plan().replacesRules()).isFalse();
        assertThat(plan().callers()).isEmpty();
        assertThat(plan().warnings()).singleElement().asString().contains("access.yaml.from-setup");
        assertThat(plan("--overwrite").replacesRules()).isTrue();
    }

    @Test
    void aNodeThatHasLostItsDataOnlyJoinsAndKeepsItsClusterId() throws IOException {
        hasData = false;

        assertRefused("there is no data in");
        assertThat(plan("--join").step()).isEqualTo(new CreateNode(NODES, true, Optional.empty()));
    }

    @Test
    void aFirstNodeOnANewMachineCreatesTheClusterUnlessItsNodesHaveChanged() throws IOException {
        newMachine();
        CreateNode first = new CreateNode(NODES, false, Optional.of("prod"));
        assertThat(plan().step()).isEqualTo(first);

        hasOtherNodes = true;

        assertRefused("whose nodes have changed since");
        assertThat(plan("--new-cluster").step()).isEqualTo(first);
        assertThat(plan("--join").step()).isEqualTo(new CreateNode(NODES, true, Optional.of("prod")));
    }

    @Test
    void aMovedNodeNeedsItsData() {
        newMachine();
        layout = new NodeLayout("", "n1=127.0.0.2:7400", Optional.empty(), Optional.empty());

        assertRefused("has moved, but there is no data");
    }

    private void newMachine() {
        isInstalled = false;
        hasData = false;
    }

    private void assertRefused(String message, String... options) {
        assertRefused(() -> plan(options), message);
    }

    private static void assertRefused(ThrowingCallable call, String message) {
        assertThatExceptionOfType(CommandException.class)
                .isThrownBy(call)
                .withMessageContaining(message)
                .extracting(CommandException::status)
                .isEqualTo(ServerExitStatus.DATA_REFUSED);
    }

    private UpdateNode update(String... options) throws IOException {
        return (UpdateNode) plan(options).step();
    }

    private InstallPlan plan(String... options) throws IOException {
        InstalledNode node = new InstalledNode(
                text,
                installedClusterId,
                List.of(new ClusterNode("n1", new HostPort(installedHost, 7401), new HostPort(installedHost, 7400))),
                text.find("api.access").map(Path::of),
                new PemText("ca.crt", CA),
                new PemText("n1.crt", CA),
                isRunning);
        InstallFacts facts = new InstallFacts(
                isInstalled ? Optional.of(node) : Optional.empty(),
                new FoundData(Path.of("/var/lib/coordinator/n1"), hasData, revoked, pushed),
                InstalledAccessRules.parse(isInstalled ? installedRules : ""));
        return planner(options).plan(facts, new ManualTime().instant());
    }

    private NodeInstallPlanner planner(String... options) throws CommandException {
        List<String> given = List.of(options);
        NodeFile file = new NodeFile(
                "n1",
                clusterId,
                2,
                nodes,
                joins,
                hasOtherNodes,
                7402,
                ca,
                ca,
                "",
                access,
                history,
                RevokedTokens.NONE,
                layout);
        NodeInstallRequest request = new NodeInstallRequest(
                Path.of("n1.node"),
                ETC.resolve("coordinator.yaml"),
                given.contains("--restore") ? Optional.of(BACKUP) : Optional.empty(),
                given.contains("--join"),
                given.contains("--new-cluster"),
                given.contains("--overwrite"));
        return new NodeInstallPlanner(
                file,
                request,
                new NodeFileSettings(
                        file, "n1.node", null, host -> InetAddress.getAllByName(HOSTS.getOrDefault(host, host))));
    }

    /** One revision for each digit, of which its id consists. */
    private static RevisionHistory history(String digits) {
        return RevisionHistory.parse(IntStream.range(0, digits.length())
                .mapToObj(i -> (i + 1) + " " + digits.substring(i, i + 1).repeat(16) + " 1")
                .collect(Collectors.joining("\n")));
    }

    /** The hash of each caller's token consists of the first letter of its name. */
    private static String rules(String... callers) {
        return Stream.of(callers)
                .map(name -> "  - {name: %s, tokens: [{hash: \"sha256:%s\"}]}\n"
                        .formatted(name, name.substring(0, 1).repeat(64)))
                .collect(Collectors.joining("", "principals:\n", "grants: []\n"));
    }

    private static String installedRules(RevisionHistory history) {
        return InstalledAccessRules.parse("").successor(1, history, rules("app"), RevokedTokens.NONE);
    }
}
