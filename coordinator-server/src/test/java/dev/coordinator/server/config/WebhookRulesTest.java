package dev.coordinator.server.config;

import static org.assertj.core.api.Assertions.assertThat;

import dev.coordinator.lease.Change.ChangeKind;
import dev.coordinator.server.config.NodeConfiguration.WebhookSettings;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class WebhookRulesTest {

    private static final String MIN = "name: pager, url: \"https://h.example/x\", secret_files: [/s]";

    @TempDir
    Path folder;

    @Test
    void withoutConfigurationThereAreNoWebhooks() throws Exception {
        assertThat(file("").load().webhooks()).isEmpty();
        assertThat(file("webhooks: []").load().webhooks()).isEmpty();
    }

    @Test
    void missingKeysHaveTheirDefaults() throws Exception {
        WebhookSettings read = webhook("");

        assertThat(read)
                .isEqualTo(new WebhookSettings(
                        "pager",
                        URI.create("https://h.example/x"),
                        "*",
                        List.of(ChangeKind.values()),
                        List.of(Path.of("/s")),
                        Optional.empty(),
                        Duration.ofSeconds(10),
                        Duration.ofHours(24),
                        8,
                        false,
                        Optional.empty(),
                        WebhookSettings.BodyFormat.EVENT));
    }

    @Test
    void durationsHaveTheSameFormsAsInCoordctl() throws Exception {
        assertThat(webhook(", give_up_after: 1d").giveUpAfter()).hasHours(24);
        assertThat(webhook(", give_up_after: 1m30s").giveUpAfter()).hasSeconds(90);
        assertThat(webhook(", give_up_after: 1h 30m").giveUpAfter()).hasMinutes(90);
        assertThat(webhook(", timeout: 1.5s").timeout()).hasMillis(1_500);
    }

    @Test
    void headersAndFormatCanBeSet() throws Exception {
        WebhookSettings read = webhook(", headers_file: /headers, format: slack");

        assertThat(read.headersFile()).contains(Path.of("/headers"));
        assertThat(read.format()).isEqualTo(WebhookSettings.BodyFormat.SLACK);
    }

    @Test
    void everyKeyCanBeSet() throws Exception {
        WebhookSettings read =
                webhook(", pools: eu/*, events: [granted, dual_claim], ca_file: /ca, timeout: 2s, give_up_after: 1h,"
                        + " max_in_flight: 3");

        assertThat(read.pools()).isEqualTo("eu/*");
        assertThat(read.events()).containsExactly(ChangeKind.GRANTED, ChangeKind.DUAL_CLAIM);
        assertThat(read.caFile()).contains(Path.of("/ca"));
        assertThat(read.timeout()).isEqualTo(Duration.ofSeconds(2));
        assertThat(read.giveUpAfter()).isEqualTo(Duration.ofHours(1));
        assertThat(read.maxInFlight()).isEqualTo(3);
    }

    @Test
    void poolsAreATextOrAList() throws Exception {
        assertThat(webhook(", pools: \"orders, billing\"").pools()).isEqualTo("orders,billing");
        assertThat(webhook(", pools: [orders, eu/*]").pools()).isEqualTo("orders,eu/*");
    }

    @Test
    void invalidPoolPatternIsRejected() throws IOException {
        assertThat(errors("[{" + MIN + ", pools: \"orders billing\"}]"))
                .singleElement()
                .asString()
                .contains("webhooks[0].pools: must be pool names separated by commas, with * for any characters");
    }

    @Test
    void variableAndFlagHoldYaml() throws Exception {
        assertThat(file("").load("webhooks=[{" + MIN + "}]").webhooks()).hasSize(1);
    }

    @Test
    void plainHttpIsLimitedToThisMachineUnlessAllowedExplicitly() throws Exception {
        assertThat(webhookAt("http://localhost:81/x").insecure()).isFalse();
        assertThat(webhookAt("http://127.0.0.1:81/x").insecure()).isFalse();
        assertThat(webhookAt("http://[::1]:81/x").insecure()).isFalse();
        assertThat(webhookAt("http://h.example/x\", insecure: true, pools: \"*").insecure())
                .isTrue();
        assertThat(errorsAt("http://h.example/x"))
                .singleElement()
                .asString()
                .startsWith("coordinator.yaml:9:31: webhooks[0].url: is http to another machine");
    }

    @Test
    void rejectedUrlIsNotRepeatedBecauseItMayHaveASecret() throws IOException {
        assertThat(errorsAt("https://user:s3cret@h.example/"))
                .containsExactly("coordinator.yaml:9:31: webhooks[0].url: must not contain a user or a password; the"
                        + " signature authenticates the sender");
        assertThat(errorsAt("ftp://h.example/s3cret"))
                .containsExactly("coordinator.yaml:9:31: webhooks[0].url: must be an https or http URL with a host, of"
                        + " at most 2048 characters");
        assertThat(errorsAt("https://h.example/#s3cret")).noneMatch(problem -> problem.contains("s3cret"));
        assertThat(errorsAt("https://my_service/s3cret"))
                .containsExactly(
                        "coordinator.yaml:9:31: webhooks[0].url: has a host name with an underscore, which Java's"
                                + " URL parser rejects; use another name of the host, or its address");
        assertThat(errorsAt("s3cret")).noneMatch(problem -> problem.contains("s3cret"));
        assertThat(errorsAt("https://h.example/ s3cret")).noneMatch(problem -> problem.contains("s3cret"));
    }

    @Test
    void allErrorsAreReportedAtOnce() throws IOException {
        assertThat(errors("[{name: \"a b\", url: \"https://h.example\", secret_files: [], event: [granted]}]"))
                .containsExactlyInAnyOrder(
                        "coordinator.yaml:9:70: webhooks[0].event: unknown key; a webhook has name, url, pools,"
                                + " events, secret_files, ca_file, timeout, give_up_after, max_in_flight, insecure,"
                                + " headers_file, format",
                        "coordinator.yaml:9:19: webhooks[0].name: must be 1 to 64 characters of [A-Za-z0-9_-], not \"a"
                                + " b\"",
                        "coordinator.yaml:9:66: webhooks[0].secret_files: must list 1 to 4 files, not 0");
        assertThat(errors("[{" + MIN + ", events: [granted, granted]}]"))
                .singleElement()
                .asString()
                .endsWith("webhooks[0].events: contains a value twice; remove one");
        assertThat(errors("[{" + MIN + ", events: [elected]}]"))
                .singleElement()
                .asString()
                .contains("webhooks[0].events[0]: must be vacated or designated or granted");
        assertThat(errors("[{name: a}]")).hasSize(2);
        assertThat(errors("[{" + MIN + "}, {" + MIN + "}]"))
                .singleElement()
                .asString()
                .endsWith("webhooks[1].name: is already used by webhooks[0]; each name must be unique");
        assertThat(errors("[{" + MIN + ", insecure: true}]"))
                .singleElement()
                .asString()
                .endsWith("webhooks[0].insecure: has no effect with https; remove it");
        assertThat(errors("off"))
                .containsExactly("coordinator.yaml:9:11: webhooks: must be a list of"
                        + " {name, url, secret_files, …}, not \"off\"");
    }

    @Test
    void tooLongListIsRejected() throws IOException {
        String many = String.join(", ", java.util.Collections.nCopies(17, "{" + MIN + "}"));
        int[] number = {0};
        String named =
                java.util.regex.Pattern.compile("pager").matcher(many).replaceAll(found -> "pager" + number[0]++);

        assertThat(errors("[" + named + "]"))
                .singleElement()
                .asString()
                .endsWith("webhooks: must list at most 16 webhooks, not 17");
    }

    @Test
    void textOfTheConfigurationHidesThePathsOfUrls() throws Exception {
        assertThat(file("webhooks: [{name: a, url: \"https://h.example/s3cret?token=s3cret\", secret_files: [/s]}]")
                        .load()
                        .toString())
                .contains("h.example")
                .doesNotContain("s3cret");
    }

    private WebhookSettings webhook(String more) throws Exception {
        return file("webhooks: [{" + MIN + more + "}]").load().webhooks().get(0);
    }

    private WebhookSettings webhookAt(String url) throws Exception {
        return file(at(url)).load().webhooks().get(0);
    }

    private List<String> errorsAt(String url) throws IOException {
        return file(at(url)).errors();
    }

    private static String at(String url) {
        return "webhooks: [{name: pager, url: \"" + url + "\", secret_files: [/s]}]";
    }

    private List<String> errors(String webhooks) throws IOException {
        return file("webhooks: " + webhooks).errors();
    }

    private ConfigurationFile file(String more) throws IOException {
        return ConfigurationFile.leastAnd(folder, more);
    }
}
