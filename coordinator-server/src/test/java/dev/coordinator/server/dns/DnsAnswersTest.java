package dev.coordinator.server.dns;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.coordinator.lease.Operation;
import dev.coordinator.lease.PoolName;
import dev.coordinator.server.auth.AccessControl;
import dev.coordinator.server.auth.Authentication.AuthenticationFailure;
import dev.coordinator.server.auth.Permission;
import dev.coordinator.server.dns.PoolQuestion.MatchingInstance;
import dev.coordinator.server.replication.CommandSubmitter.CommandFailure;
import dev.coordinator.server.replication.LastKnownState;
import dev.coordinator.testing.ManualTime;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.handler.codec.dns.DnsRecord;
import io.netty.handler.codec.dns.DnsRecordType;
import io.netty.handler.codec.dns.DnsResponse;
import io.netty.handler.codec.dns.DnsSection;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Answers of the DNS server, from queries and states to bytes, without a socket. */
final class DnsAnswersTest {

    private final PoolState state = new PoolState()
            .checkIn("billing", "a", "10.0.0.7:8080")
            .checkIn("billing", "b", "[2001:db8::8]:8080")
            .checkIn("billing", "c", "db3.example:5432")
            .checkIn("billing", "d", "10.0.0.9")
            .checkIn("billing", "e", "")
            .checkIn("eu.orders", "a", "db1.example:5432")
            .checkIn("silent", "a", "")
            .checkIn("url", "a", "http://10.0.0.7/")
            .checkIn("any", "a", "0.0.0.0:80")
            .checkIn("stopping", "a", "10.0.0.7:80")
            .checkIn("stopping", "b", "10.0.0.8:80")
            .operate("stopping", new Operation.Switchover(Optional.empty()));

    private final List<Enum<?>> results = new CopyOnWriteArrayList<>();
    private final ManualTime time = new ManualTime();
    private final DnsServer server = new DnsServer(
            new DnsZone("c.test", () -> List.of("10.0.0.1", "n2.example")),
            Optional.empty(),
            state,
            results::add,
            time);

    @AfterEach
    void close() {
        server.close();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            billing.primary.c.test            | A     | NOERROR, A 1 10.0.0.7
            BiLLing.PRIMARY.c.Test            | A     | NOERROR, A 1 10.0.0.7
            billing.primary.c.test            | ANY   | NOERROR, A 1 10.0.0.7
            billing.primary.c.test            | AAAA  | NOERROR
            billing.primary.c.test            | MX    | NOERROR
            billing.primary.c.test            | SRV   | NOERROR, SRV 1 0 1 8080 0a000007.addr.c.test.
            _http._tcp.billing.primary.c.test | SRV   | NOERROR, SRV 1 0 1 8080 0a000007.addr.c.test.
            _http._tcp.billing.primary.c.test | A     | NOERROR
            0a000007.addr.c.test              | A     | NOERROR, A 5 10.0.0.7
            0a000007.addr.c.test              | AAAA  | NOERROR
            0a00000.addr.c.test               | A     | NXDOMAIN
            billing.members.c.test            | A     | NOERROR, A 5 10.0.0.7, A 5 10.0.0.9
            billing.members.c.test            | AAAA  | NOERROR, AAAA 5 2001:db8::8
            eu.orders.primary.c.test          | A     | NOERROR, CNAME 1 db1.example.
            eu.orders.primary.c.test          | SRV   | NOERROR, CNAME 1 db1.example.
            _tcp.eu.orders.primary.c.test     | SRV   | NOERROR, SRV 1 0 1 5432 db1.example.
            eu.orders.members.c.test          | A     | NOERROR
            eu.orders.members.c.test          | SRV   | NOERROR, SRV 5 0 1 5432 db1.example.
            silent.primary.c.test             | A     | NOERROR
            url.primary.c.test                | A     | NOERROR
            any.primary.c.test                | A     | NOERROR
            stopping.primary.c.test           | A     | NOERROR, A 0 10.0.0.7
            unknown.primary.c.test            | A     | NXDOMAIN
            unknown.members.c.test            | A     | NXDOMAIN
            billing.c.test                    | A     | NXDOMAIN
            primary.c.test                    | A     | NOERROR
            orders.primary.c.test             | A     | NOERROR
            orders.members.c.test             | A     | NOERROR
            rders.primary.c.test              | A     | NXDOMAIN
            eu.primary.c.test                 | A     | NXDOMAIN
            _http._tcp.orders.primary.c.test  | SRV   | NXDOMAIN
            _http._tcp.billing.primary.c.test | ANY   | NOERROR, SRV 1 0 1 8080 0a000007.addr.c.test.
            c.test                            | ANY   | NOERROR, SOA 5 c.test.
            c.test                            | A     | NOERROR
            c.test                            | NS    | NOERROR, NS 5 0a000001.addr.c.test., NS 5 n2.example.
            c.test                            | SOA   | NOERROR, SOA 5 c.test.
            xc.test                           | A     | REFUSED
            example.org                       | A     | REFUSED
            .                                 | NS    | REFUSED
            """)
    void answers(String name, String type, String expected) {
        assertThat(Dig.print(ask(name, type))).isEqualTo(expected);
    }

    @Test
    void serviceRecordsOfAllLiveInstancesWithAPort() {
        assertThat(Dig.print(ask("billing.members.c.test", "SRV")))
                .isEqualTo("NOERROR, SRV 5 0 1 8080 0a000007.addr.c.test.,"
                        + " SRV 5 0 1 8080 20010db8000000000000000000000008.addr.c.test., SRV 5 0 1 5432 db3.example.");
    }

    @Test
    void instancesOnOneMachineGiveOneAddress() {
        state.checkIn("shared", "a", "10.0.0.7:1")
                .checkIn("shared", "b", "10.0.0.7:2")
                .checkIn("shared", "c", "10.0.0.7:2");

        assertThat(Dig.print(ask("shared.members.c.test", "A"))).isEqualTo("NOERROR, A 5 10.0.0.7");
        assertThat(Dig.response(ask("shared.members.c.test", "SRV")).count(DnsSection.ANSWER))
                .isEqualTo(2);
    }

    @Test
    void nameAboveAPoolDisappearsWithThatPool() {
        state.passSeconds(25 * 3_600);

        assertThat(Dig.print(ask("eu.orders.primary.c.test", "A"))).isEqualTo("NXDOMAIN");
        assertThat(Dig.print(ask("orders.primary.c.test", "A"))).isEqualTo("NXDOMAIN");
    }

    @Test
    void nodeWithoutAMajorityIgnoresHealthChecks() {
        state.failWith(Optional.of(CommandFailure.NO_LEADER));

        assertThat(send(Dig.query(".", "NS"))).isEmpty();
    }

    /** Another opcode, and no question. */
    @ParameterizedTest
    @CsvSource({"1000, 9004", "0000, 8001"})
    void errorForAQueryWithEdnsHasAnOptRecord(String flags, String responseFlags) {
        String rest = "0000000000000001" + "00002904d0000000000000";

        assertThat(send(HexFormat.of().parseHex("1200" + flags + rest)))
                .map(ByteBufUtil::hexDump)
                .containsExactly("1200" + responseFlags + rest);
    }

    @Test
    void primaryDisappearsWithItsLease() {
        state.passSeconds(119);
        assertThat(Dig.print(ask("billing.primary.c.test", "A"))).isEqualTo("NOERROR, A 0 10.0.0.7");

        state.passSeconds(1);
        assertThat(Dig.print(ask("billing.primary.c.test", "A"))).isEqualTo("NOERROR");
        assertThat(Dig.print(ask("billing.members.c.test", "A"))).isEqualTo("NOERROR");
    }

    /** The lease has {@code left} ms when the state is read, and the response is sent {@code age} ms later. */
    @ParameterizedTest
    @CsvSource({"120000, 1, 1", "2001, 1, 1", "2000, 1, 0", "5000, 4000, 0", "100, 99, 0"})
    void noResolverKeepsAPrimaryBeyondItsLease(long left, long age, int ttl) {
        assertThat(primaryAfter(left, age).records())
                .singleElement()
                .extracting(DnsAnswer.ResourceRecord::ttlSeconds)
                .isEqualTo(ttl);
    }

    @Test
    void slowReadReturnsNoPrimaryWhoseLeaseMayHaveEnded() {
        assertThat(primaryAfter(100, 100).result()).isEqualTo(DnsAnswer.Result.EMPTY);
    }

    private static DnsAnswer primaryAfter(long leftMillis, long ageMillis) {
        return new PoolQuestion(new PoolName("p"), true, false, DnsRecordType.A)
                .answer(
                        List.of(new MatchingInstance("10.0.0.7:80", leftMillis, 1)),
                        ageMillis,
                        new DnsZone("c.test", List::of));
    }

    @Test
    void duringAnElectionThePrimaryStaysButANodeWithAQuorumAnswersFirst() {
        state.failWith(Optional.of(CommandFailure.NO_LEADER));
        state.setAge(Optional.of(Duration.ofMillis(DnsServer.MAX_STATE_AGE_MILLIS)));
        List<ByteBuf> responses = send(Dig.query("billing.primary.c.test", "A"));
        assertThat(responses).isEmpty();

        time.advance(LastKnownState.PATIENCE);

        await().untilAsserted(() -> assertThat(responses).map(Dig::print).containsExactly("NOERROR, A 1 10.0.0.7"));
    }

    /** An empty answer would keep the resolver from asking the next node. No age: the node has just started. */
    @ParameterizedTest
    @CsvSource({"billing, 0, 5001", "billing, 118, 2000", "billing, 0,", "unknown, 0, 0"})
    void withoutALeaderAndARecentLeaseTheQueryFails(String pool, int passedSeconds, Long ageMillis) {
        state.passSeconds(passedSeconds);
        state.failWith(Optional.of(CommandFailure.NO_LEADER));
        state.setAge(Optional.ofNullable(ageMillis).map(Duration::ofMillis));
        List<ByteBuf> responses = send(Dig.query(pool + ".primary.c.test", "A"));

        time.advance(Duration.ofSeconds(2));
        assertThat(responses).as("while CoreDNS still waits").isEmpty();
        time.advance(DnsServer.FAILURE_DELAY);

        await().untilAsserted(() -> assertThat(responses).map(Dig::print).containsExactly("SERVFAIL"));
    }

    @Test
    void failedReadReturnsNoPrimary() {
        state.failWith(Optional.of(CommandFailure.OVERLOADED));

        assertThat(Dig.print(ask("billing.primary.c.test", "A"))).isEqualTo("SERVFAIL");
        assertThat(results).containsExactly(DnsAnswer.Result.FAILED);
    }

    @Test
    void accessRulesDecideWhatAnonymousCallersFind(@TempDir Path folder) throws Exception {
        Path rules = Files.writeString(folder.resolve("access.yaml"), """
                anonymous: guest
                grants:
                  - {to: [guest], may: [read], pools: [billing]}
                """);
        AccessControl access = AccessControl.open(rules, new Unmeasured(), time);
        try (DnsServer guarded =
                new DnsServer(new DnsZone("c.test", List::of), Optional.of(access), state, results::add, time)) {
            guarded.serve(Dig.bytes(Dig.query("billing.primary.c.test", "A")), "192.0.2.1", true, response -> {});
            guarded.serve(Dig.bytes(Dig.query("stopping.primary.c.test", "A")), "192.0.2.1", true, response -> {});
        }

        assertThat(results).containsExactly(DnsAnswer.Result.ANSWERED, DnsAnswer.Result.DENIED);
    }

    private static final class Unmeasured implements AccessControl.AccessMeter {
        @Override
        public void authenticationFailed(AuthenticationFailure.CredentialProblem reason) {}

        @Override
        public void permissionDenied(Permission permission) {}

        @Override
        public void fileChecked(boolean isInForce) {}
    }

    @Test
    void negativeAnswersMayBeKeptForASecond() {
        DnsResponse response = Dig.response(ask("unknown.primary.c.test", "A"));

        assertThat(response.isAuthoritativeAnswer()).isTrue();
        assertThat(response.<DnsRecord>recordAt(DnsSection.AUTHORITY))
                .satisfies(soa -> assertThat(soa.name()).isEqualTo("c.test."))
                .satisfies(soa -> assertThat(soa.timeToLive()).isEqualTo(1));
    }

    /** Queries in hexadecimal: header, question, further records. */
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            another operation       | 1234 2900 0001000000000000 016300 00010001                   | 1234 a904 0000000000000000
            two questions           | 1234 0100 0002000000000000 016300 00010001 016300 00010001   | 1234 8101 0000000000000000
            no question             | 1234 0100 0000000000000000                                   | 1234 8101 0000000000000000
            a cut name              | 1234 0100 0001000000000000 0463                              | 1234 8101 0000000000000000
            a pointer to itself     | 1234 0100 0001000000000000 c00c 00010001                     | 1234 8101 0000000000000000
            a missing record        | 1234 0100 0001000000000001 016300 00010001                   | 1234 8101 0000000000000000
            two OPT records         | 1234 0100 0001000000000002 016300 00010001 00002904d0000000000000 00002904d0000000000000 | 1234 8101 0000000000000000
            a newer EDNS            | 1234 0100 0001000000000001 016300 00010001 00002904d0000180000000 | 1234 8100 0001000000000001 016300 00010001 00002904d0010080000000
            another class           | 1234 0100 0001000000000000 0163047465737400 00010003         | 1234 8105 0001000000000000 0163047465737400 00010003
            a response              | 1234 8100 0001000000000000 016300 00010001                   |
            a cut header            | 1234 0100 00                                                 |
            """)
    void unusualMessages(String what, String query, String response) {
        List<ByteBuf> sent = send(HexFormat.of().parseHex(query.replace(" ", "")));

        assertThat(sent.stream().map(ByteBufUtil::hexDump))
                .as(what)
                .isEqualTo(response == null ? List.of() : List.of(response.replace(" ", "")));
    }

    @Test
    void responseFitsIntoTheSizeThatTheClientAllows() {
        for (int i = 0; i < 100; i++) {
            state.checkIn("large", "i" + i, "10.0.1." + i + ":80");
        }
        byte[] query = Dig.query("large.members.c.test", "A");
        byte[] extended = query.clone();
        extended[11] = 1;
        byte[] opt = HexFormat.of().parseHex("000029ffff000000000000");

        DnsResponse plain = Dig.response(ask("large.members.c.test", "A"));
        ByteBuf large = send(Dig.bytes(extended, opt).copy().array()).get(0);

        assertThat(plain.isTruncated()).isTrue();
        assertThat(plain.count(DnsSection.ANSWER)).isEqualTo((512 - query.length) / 16);
        assertThat(large.readableBytes()).isBetween(1_216, 1_232);
        assertThat(Dig.response(large).isTruncated()).isTrue();
    }

    @Test
    void eachSourceHasALimitPerSecond() {

        DnsServer.QueryLimiter limiter = new DnsServer.QueryLimiter(time);
        for (int i = 0; i < DnsServer.QueryLimiter.MAX_PER_SECOND; i++) {
            assertThat(limiter.tryAcquire("a")).isTrue();
        }

        assertThat(limiter.tryAcquire("a")).isFalse();
        assertThat(limiter.tryAcquire("b")).isTrue();
        time.advance(Duration.ofSeconds(1));
        assertThat(limiter.tryAcquire("a")).isTrue();
    }

    private ByteBuf ask(String name, String type) {
        return send(Dig.query(name, type)).get(0);
    }

    private List<ByteBuf> send(byte[] message) {
        List<ByteBuf> responses = new CopyOnWriteArrayList<>();
        server.serve(Dig.bytes(message), "192.0.2.1", true, responses::add);
        return responses;
    }
}
