package dev.coordinator.lease;

import static org.assertj.core.api.Assertions.assertThat;

import dev.coordinator.server.replication.codec.LogEntry;
import dev.coordinator.server.replication.codec.LogEntryCodec;
import dev.coordinator.server.replication.codec.SnapshotCodec;
import dev.coordinator.testing.PastRelease;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.zip.GZIPInputStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Version 1 of the lease rules, which never changes: nodes of the first release apply the same log beside nodes of this
 * one.
 *
 * <p>{@code rules-1.log.gz} has logs of random histories and of scenarios, {@code rules-1.sha256} the results of the
 * first release: every result, and the bytes of the state after every entry. Never write either file again.
 */
final class FirstRulesTest {

    @Test
    void version1GivesTheSameStatesAsTheFirstRelease() throws IOException {
        List<String> digests = new ArrayList<>();
        for (List<byte[]> log : logs()) {
            digests.add(digest(log));
        }

        assertThat(digests).hasSizeGreaterThan(100).isEqualTo(Files.readAllLines(digestsOf(1)));
    }

    static IntStream laterVersions() {
        return PastRelease.rulesVersions().skip(1);
    }

    /**
     * Each file has the results of the release that introduced its version. {@code .ci/release} adds a missing one, with
     * {@code -Ddigests=write}. Never write it again.
     */
    @ParameterizedTest
    @MethodSource("laterVersions")
    void laterVersionGivesTheSameStatesAsItsRelease(int version) throws IOException {
        List<String> digests = digestsUnder(RulesVersion.valueOf("V" + version));
        if ("write".equals(System.getProperty("digests")) && !Files.exists(digestsOf(version))) {
            Files.write(digestsOf(version), digests);
        }

        assertThat(digests).hasSizeGreaterThan(100).isEqualTo(Files.readAllLines(digestsOf(version)));
    }

    private static Path digestsOf(int version) {
        return Path.of("src/test/resources/dev/coordinator/lease/rules-" + version + ".sha256");
    }

    static List<String> digestsUnder(RulesVersion version) throws IOException {
        LogEntry raise = new LogEntry(
                new LeaseStateMachine.EntryTimestamp(ClusterTime.ZERO, 0), List.of(new Command.RaiseRules(version)));
        List<String> digests = new ArrayList<>();
        for (List<byte[]> log : logs()) {
            log.add(0, LogEntryCodec.encode(raise));
            digests.add(digest(log));
        }
        return digests;
    }

    private static List<List<byte[]>> logs() throws IOException {
        try (DataInputStream in = new DataInputStream(new GZIPInputStream(resource("rules-1.log.gz")))) {
            List<List<byte[]>> logs = new ArrayList<>();
            for (int i = in.readInt(); i > 0; i--) {
                List<byte[]> entries = new ArrayList<>();
                for (int j = in.readInt(); j > 0; j--) {
                    entries.add(in.readNBytes(in.readInt()));
                }
                logs.add(entries);
            }
            return logs;
        }
    }

    private static InputStream resource(String name) {
        InputStream in = FirstRulesTest.class.getResourceAsStream(name);
        if (in == null) {
            throw new IllegalStateException("no resource " + name);
        }
        return in;
    }

    /** Digest of every result and every state, and of the last state after a recovery. */
    static String digest(List<byte[]> log) throws IOException {
        MessageDigest digest = sha256();
        LeaseStateMachine machine = new LeaseStateMachine();
        for (byte[] entry : log) {
            LogEntry logEntry = LogEntryCodec.decode(entry);
            List<CommandResult> commandResults =
                    machine.apply(logEntry.entryTimestamp(), logEntry.commands(), change -> {});
            digest.update(commandResults.stream()
                    .map(FirstRulesTest::line)
                    .collect(Collectors.joining("\n"))
                    .getBytes(StandardCharsets.UTF_8));
            digest.update(bytes(machine.snapshot()));
        }
        StateSnapshot last = machine.snapshot();
        Recovery recovery = new Recovery(last.newestWallMillis() + 1, 0, false, new Requester("ops", "restore"));
        digest.update(bytes(((Recovery.RecoveryResult.Recovered) recovery.recover(last)).snapshot()));
        return HexFormat.of().formatHex(digest.digest());
    }

    private static byte[] bytes(StateSnapshot snapshot) throws IOException {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        SnapshotCodec.write(snapshot, out);
        return out.toByteArray();
    }

    /** A result without its texts for people. */
    private static String line(CommandResult commandResult) {
        if (commandResult instanceof CommandResult.CheckInResult checkInResult) {
            return String.join(
                    " ",
                    checkInResult.role().name(),
                    checkInResult.reason().name(),
                    checkInResult.validity().epoch().map(LeaseEpoch::toString).orElse("-"),
                    Long.toString(checkInResult.validity().validMillis()),
                    Long.toString(checkInResult.next().millis()),
                    checkInResult.stepDownWithinMillis().toString(),
                    checkInResult.nextInLine().toString(),
                    Long.toString(checkInResult.seq()),
                    Long.toString(checkInResult.nonce()),
                    Long.toString(checkInResult.renewalHandle().number()));
        }
        if (commandResult instanceof CommandResult.Rejected rejected) {
            return rejected.reason().name();
        }
        if (commandResult instanceof CommandResult.OperationAccepted operationAccepted) {
            return operationAccepted.primary() + " " + operationAccepted.successor() + " "
                    + operationAccepted.withinMillis();
        }
        return nameInTheFirstRelease(commandResult);
    }

    private static MessageDigest sha256() {
        try {
            return MessageDigest.getInstance("SHA-256");
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException(e);
        }
    }

    /** The digests contain these names. */
    private static String nameInTheFirstRelease(CommandResult result) {
        return switch (result.getClass().getSimpleName()) {
            case "Left" -> "Departed";
            case "BarrierPassed" -> "Passed";
            case "SettingsApplied" -> "SettingsInForce";
            case "OperationAccepted" -> "Operated";
            case "Rejected" -> "Refused";
            case "CheckInResult" -> "Answer";
            default -> result.getClass().getSimpleName();
        };
    }
}
