package dev.coordinator.host.compose;

import static org.assertj.core.api.Assertions.assertThat;

import dev.coordinator.host.service.FakeHost;
import dev.coordinator.host.service.HostCommands;
import dev.coordinator.testing.ManualTime;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The start of a project that has a {@code pull_policy}. */
final class ImageUpdatesTest {

    private final FakeHost host;
    private final FakeDocker docker;
    private final List<String> pulls = new ArrayList<>();
    private String output = "status=0";
    private String ownFile = "";

    ImageUpdatesTest(@TempDir Path root) throws IOException {
        this.host = new FakeHost(root);
        this.docker = new FakeDocker(host, root);
        Path file = root.resolve("run/coordctl-compose/coordinator-shop.slice/start.yaml");
        docker.images("Metadata: {LastTagTime: '" + ManualTime.START.minus(Duration.ofDays(2)) + "'}");
        host.respond(" pull -- ", command -> {
                    pulls.add(command.get(command.size() - 1));
                    return output;
                })
                .respond("systemctl start", command -> ownFile = Files.exists(file) ? Files.readString(file) : "");
    }

    @ParameterizedTest
    @CsvSource({
        "always, 1, true",
        "daily, 1, true",
        "every_12h, 1, true",
        "weekly, 0, true",
        "every_2w, 0, true",
        "missing, 0, false",
        "never, 0, false"
    })
    void thePolicyIsFollowedBeforeComposeRuns(String policy, int count, boolean isReplaced) throws IOException {
        docker.define("{name: shop, services: {web: {image: a, pull_policy: " + policy + "}}}");

        docker.started();

        assertThat(pulls).hasSize(count);
        assertThat(ownFile.contains("pull_policy: if_not_present")).isEqualTo(isReplaced);
    }

    @ParameterizedTest
    @CsvSource({"status=1, a b", "status=137, a", "latest: Pulling from a status=137, a a b b"})
    void onlyARegistryThatRespondsGetsMoreTime(String firstOutput, String pulled) throws IOException {
        docker.define(
                "{name: shop, services: {a: {image: a, pull_policy: always}, b: {image: b, pull_policy: always}}}");
        output = firstOutput;

        docker.started();

        assertThat(String.join(" ", pulls)).isEqualTo(pulled);
        assertThat(ownFile.lines())
                .filteredOn(line -> line.contains("if_not_present"))
                .hasSize(2);
    }

    @Test
    void aMissingImageIsLeftToCompose() throws IOException {
        docker.define("{name: shop, services: {web: {image: a, pull_policy: always}}}");
        host.prune("a");

        docker.started();

        assertThat(pulls).isEmpty();
        assertThat(ownFile).isEmpty();
    }

    @Test
    void aBuildThatFailsLeavesTheImageOfTheHost() throws IOException {
        docker.define("{name: shop, services: {web: {build: ., pull_policy: build}}}");
        host.respond("build --quiet web", command -> {
            pulls.add("base");
            throw new HostCommands.CommandFailedException("no route to host");
        });

        docker.started();

        assertThat(pulls).containsExactly("base");
        assertThat(ownFile).contains("if_not_present");
    }
}
