package dev.coordinator.host.install;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.common.collect.Lists;
import dev.coordinator.host.service.FakeHost;
import dev.coordinator.host.service.ManagedService;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.NullSource;
import org.junit.jupiter.params.provider.ValueSource;

/** What {@code install --crontab} means without other members. */
final class CrontabChoiceTest {

    private static final HostUnit JOBS = HostUnit.ofCrontab(Path.of("jobs"));

    private final Path root;
    private final FakeHost host;

    CrontabChoiceTest(@TempDir Path root) throws IOException {
        this.root = root;
        this.host = new FakeHost(root);
    }

    @Test
    void aHostWithoutAGroupAsksNothing() throws IOException {
        assertThat(answering(Optional.empty()).groupFor(JOBS, "orders/jobs")).isEmpty();
    }

    @Test
    void theUserNamesAGroupOrNone() throws IOException {
        installGroup();

        assertThat(answering(Optional.of("orders/shop")).groupFor(JOBS, "orders/jobs"))
                .map(ManagedService::subject)
                .contains("web.service");
        assertThat(answering(Optional.of("none")).groupFor(JOBS, "orders/jobs")).isEmpty();
    }

    @ParameterizedTest
    @NullSource
    @ValueSource(strings = {"", "yes"})
    void withoutAnAnswerBothOptionsAreNamed(String answer) throws IOException {
        installGroup();
        CrontabChoice choice = answering(Optional.ofNullable(answer));

        assertThatThrownBy(() -> choice.groupFor(JOBS, "orders/jobs"))
                .hasMessageContainingAll("web.service runs, add --pool orders/shop", "add --pool-prefix orders/jobs")
                .hasMessageNotContaining("\n");
        assertThatThrownBy(() -> choice.groupFor(JOBS, "orders/shop"))
                .hasMessageEndingWith("--pool-prefix orders/cron/shop.");
    }

    @Test
    void aMemberStaysOneWithoutAQuestion() throws IOException {
        installGroup("--crontab=/etc/coordinator/cron/jobs");

        assertThat(answering(Optional.empty()).groupFor(JOBS, "orders/jobs")).isPresent();
    }

    @Test
    void theGroupKeepsWhatTheCommandDoesNotName() throws IOException {
        String settings = installGroup("--lease-ttl=20s", "--time-limit=1h", "--crontab=/a", "--crontab-user=shop");
        InstallRequest given = new InstallRequest(
                Path.of("orders.connection"),
                "token",
                "orders",
                Optional.empty(),
                new WorkOptions(),
                new ProjectOptions(),
                Optional.empty(),
                Optional.empty(),
                List.of(),
                List.of("--time-limit", "2h"),
                _ -> "");

        InstallRequest whole = given.addedTo(answering(Optional.empty()).groupIn("orders/shop"), settings);

        assertThat(whole.others()).containsExactly("--lease-ttl=20s", "--id=web-1", "--time-limit", "2h");
        assertThat(whole.user()).contains("shop");
        assertThat(whole.variables().apply("COORDINATOR_SITE")).isEqualTo("east");
    }

    private String installGroup(String... options) throws IOException {
        String settings = new UnitSettings()
                .set(UnitSettings.POOL, "orders/shop")
                .set(UnitSettings.INSTANCE, "web-1")
                .set("COORDINATOR_SITE", "east")
                .setWords("RUN_OPTIONS", Lists.asList("--unit=web.service", options))
                .text();
        Files.writeString(
                Files.createDirectories(root.resolve("etc/coordinator/service")).resolve("web.env"), settings);
        return settings;
    }

    private CrontabChoice answering(Optional<String> answer) throws IOException {
        return new CrontabChoice(_ -> answer, new InstalledGroups(root, host));
    }
}
