package dev.coordinator.server.revision;

import static dev.coordinator.server.revision.RevisionFixture.OPERATOR;
import static org.assertj.core.api.Assertions.assertThat;

import dev.coordinator.common.text.RevokedTokens;
import dev.coordinator.gateway.http.CallerHeaders.PresentedCertificate;
import dev.coordinator.server.auth.AccessControl;
import dev.coordinator.server.auth.AccessControl.AuthenticationResult;
import dev.coordinator.server.auth.Authentication.CallerCredentials;
import dev.coordinator.server.cluster.ClusterMember;
import dev.coordinator.server.cluster.ClusterMember.MemberState;
import dev.coordinator.server.cluster.HostPort;
import dev.coordinator.server.cluster.NodeId;
import dev.coordinator.server.cluster.Roster;
import dev.coordinator.server.cluster.StorageId;
import dev.coordinator.server.config.NodeConfiguration;
import dev.coordinator.server.metrics.MetricsRegistry;
import dev.coordinator.server.replication.PeerTransport;
import dev.coordinator.server.revision.RevisionInstaller.OperatorPush;
import dev.coordinator.server.tls.TestAuthority;
import dev.coordinator.testing.ManualTime;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Three nodes with their files, on a network without delay. */
final class RevisionExchangeTest {

    @TempDir
    private Path folder;

    private final ManualTime time = new ManualTime();
    private final TestAuthority authority = new TestAuthority("prod");
    private final Map<NodeId, ExchangingNode> nodes = new TreeMap<>();
    private final List<String> audited = new ArrayList<>();
    private final Set<String> notYetAdded = new HashSet<>();
    private int requests;

    private final class ExchangingNode implements PeerTransport {

        final String name;
        final Path files;
        final AccessControl access;
        final ManagedFiles managed;
        final RevisionInstaller installer;
        final RevisionExchange exchange;
        PeerRequestHandler handler = (request, response) -> {};
        boolean isCutOff;

        final StorageId storageId;

        ExchangingNode(String name) throws IOException {
            this(name, StorageId.FIRST);
        }

        ExchangingNode(String name, StorageId storageId) throws IOException {
            this.storageId = storageId;
            this.name = name;
            files = folder.resolve(name);
            NodeConfiguration configuration = RevisionFixture.install(files, name, authority);
            managed = ManagedFiles.of(configuration).orElseThrow();
            access = AccessControl.open(files.resolve("access.yaml"), new MetricsRegistry("test").access(), time);
            if (!storageId.equals(StorageId.FIRST)) {
                for (Map.Entry<String, String> file :
                        RevocationStore.filesToJoin().entrySet()) {
                    Files.writeString(files.resolve("data").resolve(file.getKey()), file.getValue());
                }
            }
            RevocationStore revocations = RevocationStore.open(configuration);
            access.reload(revocations.known());
            installer = new RevisionInstaller(configuration, revocations, access::reload, time);
            exchange = new RevisionExchange(
                    new NodeId(name),
                    storageId,
                    () -> rosterOf(name),
                    access::inForce,
                    installer,
                    (from, outcome) -> audited.add(name + " " + outcome.revision()),
                    this,
                    Runnable::run,
                    time);
            exchange.otherRequests().serve((request, response) -> response.send(request));
        }

        void reload() {
            access.tick();
            access.tick();
        }

        void install(String... tokens) throws IOException {
            Path file = files.resolve("access.yaml");
            String rules = RevisionFixture.rules(tokens[tokens.length - 1]);
            Files.writeString(
                    file,
                    InstalledAccessRules.read(file)
                            .successor(tokens.length, RevisionFixture.history(tokens), rules, RevokedTokens.NONE));
            reload();
        }

        boolean accepts(String token) {
            return access.authenticate(new CallerCredentials(
                            Optional.of("Bearer " + token), PresentedCertificate.NONE, false, token))
                    instanceof AuthenticationResult.Authenticated;
        }

        void push(String... tokens) throws Exception {
            installer.installFromOperator(new OperatorPush(
                    name,
                    tokens.length,
                    RevisionFixture.signed(RevisionFixture.revision(files, name, tokens), authority),
                    Files.readString(files.resolve("node.key")),
                    OPERATOR,
                    false));
        }

        @Override
        public void send(NodeId to, byte[] request, Duration timeout, PeerCallback reply) {
            requests++;
            if (isCutOff || node(to.value()).isCutOff) {
                reply.notSent();
            } else {
                node(to.value()).handler.handle(request, reply::responded);
            }
        }

        @Override
        public void broadcast(byte[] message) {
            throw new AssertionError("the exchange sends no broadcast");
        }

        @Override
        public void serve(PeerRequestHandler service) {
            handler = service;
        }
    }

    @BeforeEach
    void start() throws IOException {
        for (String name : List.of("n1", "n2", "n3")) {
            nodes.put(new NodeId(name), new ExchangingNode(name));
        }
        run(3);
    }

    private ExchangingNode node(String name) {
        return Objects.requireNonNull(nodes.get(new NodeId(name)));
    }

    private Roster rosterOf(String viewer) {
        List<ClusterMember> members = new ArrayList<>();
        for (ExchangingNode node : nodes.values()) {
            HostPort api = new HostPort(node.name, 7400);
            if (viewer.equals(node.name) || !notYetAdded.contains(node.name)) {
                members.add(new ClusterMember(
                        new NodeId(node.name), node.storageId, api, new HostPort(node.name, 7401), MemberState.MEMBER));
            }
        }
        return new Roster(1, members);
    }

    private void run(int seconds) {
        for (int second = 0; second < seconds; second++) {
            time.advance(Duration.ofSeconds(1));
            nodes.values().forEach(node -> node.exchange.tick());
        }
    }

    @Test
    void aNodeThatWasCutOffHasTheRevisionTwoSecondsAfterItsReturn() throws Exception {
        node("n1").isCutOff = true;
        node("n3").push("first", "second");
        run(100);
        assertThat(node("n1").access.inForce().revision()).isOne();

        node("n1").isCutOff = false;
        run(2);

        assertThat(node("n1").access.inForce()).isEqualTo(node("n3").access.inForce());
        assertThat(audited).containsExactly("n2 2", "n1 2");
    }

    @Test
    void nodesThatDisagreeReportItAndStayQuiet() throws Exception {
        node("n1").push("first", "second");
        node("n2").push("first", "other", "third");
        run(5);
        requests = 0;

        run(120);

        assertThat(node("n1").access.inForce().revision()).isEqualTo(2);
        assertThat(node("n2").exchange.differingNodes()).isPositive();
        assertThat(requests).as("each pair twice, in both directions").isEqualTo(12);
    }

    /** A node whose folder's application has had these tokens, as {@code install} leaves it on a new machine. */
    private ExchangingNode addNode(String... tokens) throws IOException {
        ExchangingNode added = new ExchangingNode("n4");
        Files.delete(added.files.resolve("access.yaml"));
        added.install(tokens);
        added.managed.markUnconfirmed(RevisionFixture.history(tokens));
        nodes.put(new NodeId("n4"), added);
        return added;
    }

    @Test
    void aNewNodeFromAnOutdatedCopyTakesTheRevisionOfTheClusterWhateverItsNumber() throws Exception {
        node("n1").push("first", "second");
        run(3);
        ExchangingNode added = addNode("first", "first", "first");

        run(2);

        assertThat(added.access.inForce()).isEqualTo(node("n1").access.inForce());
        assertThat(added.managed.isUnconfirmed()).isFalse();
        assertThat(audited).contains("n4 2");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aNewNodeDropsATokenThatInstallHasRevokedOnTheOthers(boolean wasPushedEarlier) throws Exception {
        if (wasPushedEarlier) {
            node("n1").push("first", "first");
            run(3);
        }
        for (ExchangingNode node : nodes.values()) {
            node.install("first", "first", "second");
        }
        ExchangingNode added = addNode("first");
        assertThat(added.accepts("first")).isTrue();

        run(2);

        assertThat(added.accepts("first")).isFalse();
        assertThat(added.accepts(OPERATOR)).isTrue();
        assertThat(added.exchange.differingNodes()).isEqualTo(3);
        assertThat(RevocationStore.read(added.files.resolve("data")).tokens().ids())
                .hasSize(1);

        node("n1").push("first", "first", "second", "second");
        run(5);

        assertThat(added.accepts("second")).isTrue();
        assertThat(added.exchange.differingNodes()).isZero();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aPushedTokenThatInstallHasRevokedIsNotPassedOn(boolean isOnNewMachine) throws Exception {
        node("n3").isCutOff = true;
        node("n1").push("first", "second");
        run(3);
        node("n1").install("first", "second", "third");
        node("n2").install("first", "second", "third");
        if (isOnNewMachine) {
            node("n3").managed.markUnconfirmed(RevisionFixture.history("first"));
        }

        node("n3").isCutOff = false;
        run(3);

        assertThat(node("n3").access.inForce().revision()).isEqualTo(2);
        assertThat(node("n3").accepts("first")).isFalse();
        assertThat(node("n3").accepts("second")).isFalse();
        audited.clear();
        run(120);
        assertThat(audited).isEmpty();
    }

    @Test
    void aTokenThatInstallHasRevokedEndsEverywhereWhenMostNodesHaveThoseRules() throws Exception {
        node("n1").install("first", "second");
        run(70);
        assertThat(node("n3").accepts("first")).isTrue();

        node("n2").install("first", "second");
        run(4);

        assertThat(nodes.values()).noneMatch(node -> node.accepts("first")).allMatch(node -> node.accepts(OPERATOR));
        assertThat(audited).containsExactly("n3 1");
    }

    @Test
    void aJoiningNodeAcceptsNoTokenUntilANodeThatKnowsItHasResponded() throws Exception {
        for (ExchangingNode node : nodes.values()) {
            node.install("first", "second");
        }
        ExchangingNode joining = new ExchangingNode("n4", new StorageId(2));
        notYetAdded.add("n4");
        nodes.put(new NodeId("n4"), joining);
        run(5);
        assertThat(joining.accepts(OPERATOR)).isFalse();

        notYetAdded.clear();
        run(1);

        assertThat(joining.accepts(OPERATOR)).isTrue();
        assertThat(joining.accepts("first")).isFalse();
        assertThat(RevocationStore.read(joining.files.resolve("data")).isComplete())
                .isTrue();
    }

    @Test
    void aNodeThatReturnsHasTheRevisionBeforeItServes() throws Exception {
        node("n1").push("first", "second");
        run(2);
        ExchangingNode returning = new ExchangingNode("n4");
        nodes.put(new NodeId("n4"), returning);

        returning.exchange.catchUp();

        assertThat(returning.accepts("first")).isFalse();
        assertThat(returning.accepts("second")).isTrue();
    }

    @Test
    void aNewNodeKeepsRulesThatAreAheadOfTheCluster() throws Exception {
        node("n1").push("first", "second");
        run(3);
        ExchangingNode added = addNode("first", "second", "third");

        run(5);

        assertThat(added.access.inForce().revision()).isEqualTo(3);
    }

    @Test
    void aNewNodeDoesNotFollowASingleNodeThatHasDiverged() throws Exception {
        node("n1").push("first", "other");
        node("n2").push("first", "second");
        node("n3").push("first", "second");
        ExchangingNode added = addNode("first", "second", "second");

        run(5);

        assertThat(added.access.inForce().digest())
                .isEqualTo(node("n2").access.inForce().digest());
        assertThat(added.managed.isUnconfirmed()).isFalse();
    }

    @Test
    void rulesThatWereEditedByHandDifferButCommentsDoNot() throws IOException {
        Files.writeString(node("n2").files.resolve("access.yaml"), "\n# a note\n", StandardOpenOption.APPEND);
        Files.writeString(node("n3").files.resolve("access.yaml"), "open: [health]\n", StandardOpenOption.APPEND);
        nodes.values().forEach(ExchangingNode::reload);

        run(1);

        assertThat(nodes.values()).map(node -> node.exchange.differingNodes()).containsExactly(1L, 1L, 2L);
    }
}
