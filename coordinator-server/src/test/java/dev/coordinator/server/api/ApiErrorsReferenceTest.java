package dev.coordinator.server.api;

import static org.assertj.core.api.Assertions.assertThat;

import dev.coordinator.server.GeneratedPart;
import dev.coordinator.server.auth.Authentication.AuthenticationFailure;
import dev.coordinator.server.membership.ClusterMembershipService.MembershipResult;
import dev.coordinator.server.replication.CommandSubmitter.CommandFailure;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Checks that the reference of API errors has every reason in the source. */
final class ApiErrorsReferenceTest {

    private static final List<Path> SOURCES = List.of(
            Path.of("src/main/java/dev/coordinator/server/api"),
            Path.of("../coordinator-gateway/src/main/java"),
            Path.of("../coordinator-host/src/main/java/dev/coordinator/host/agent"));
    private static final Pattern REASON = Pattern.compile("\"([A-Z]+(?:_[A-Z]+)+|BROKEN)\"");
    private static final Pattern ROW = Pattern.compile("(?m)^\\| `([A-Z_]+)` \\| (.+) \\|$");

    /** Outcomes in the audit trail, which aren't error reasons. */
    private static final Set<String> OTHERS = Set.of("HANDSHAKE_FAILED", "PERMISSION_DENIED");

    @Test
    void pageHasEveryReasonWithItsMeaning() {
        GeneratedPart table = GeneratedPart.of("api-errors.md", "reasons");
        Map<String, String> meanings = new TreeMap<>();
        ROW.matcher(table.text()).results().forEach(row -> meanings.put(row.group(1), row.group(2)));

        assertThat(reasons()).as("write a meaning for each reason").isEqualTo(meanings.keySet());
        table.check(meanings.entrySet().stream()
                .map(reason -> "| `" + reason.getKey() + "` | " + reason.getValue() + " |")
                .collect(Collectors.joining("\n", "| reason | meaning |\n|---|---|\n", "")));
    }

    private static Set<String> reasons() {
        Set<String> reasons = new TreeSet<>();
        Stream.<Enum<?>[]>of(
                        dev.coordinator.lease.CommandResult.RejectionReason.values(),
                        AuthenticationFailure.CredentialProblem.values(),
                        CommandFailure.values(),
                        MembershipResult.MembershipRejection.values())
                .flatMap(Stream::of)
                .forEach(reason -> reasons.add(reason.name()));
        for (Path folder : SOURCES) {
            try (Stream<Path> files = Files.walk(folder)) {
                files.filter(file -> file.toString().endsWith(".java"))
                        .flatMap(file -> REASON.matcher(read(file)).results())
                        .forEach(found -> reasons.add(found.group(1)));
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
        reasons.removeAll(OTHERS);
        return reasons;
    }

    private static String read(Path file) {
        try {
            return Files.readString(file);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
