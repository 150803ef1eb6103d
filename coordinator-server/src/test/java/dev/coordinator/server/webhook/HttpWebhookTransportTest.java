package dev.coordinator.server.webhook;

import static dev.coordinator.testing.Timeouts.PATIENCE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.coordinator.server.config.ConfigErrors.ConfigurationException;
import dev.coordinator.server.config.NodeConfiguration.WebhookSettings;
import dev.coordinator.server.tls.TestAuthority;
import dev.coordinator.server.webhook.WebhookSigner.WebhookSecret;
import dev.coordinator.server.webhook.WebhookTransport.DeliveryResult;
import dev.coordinator.server.webhook.WebhookTransport.WebhookMessage;
import dev.coordinator.server.webhook.Webhooks.DeliveryMetrics.AttemptOutcome;
import dev.coordinator.testing.FreePorts;
import dev.coordinator.testing.ManualTime;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
import java.util.Base64;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Delivery of single webhook requests over real connections. */
final class HttpWebhookTransportTest {

    private static final long NOW_MILLIS = 1_700_000_000_123L;
    private static final byte[] OLD = "an old secret of 24 bytes, or more".getBytes(StandardCharsets.US_ASCII);
    private static final byte[] NEW = "a new secret of 24 bytes, or more!".getBytes(StandardCharsets.US_ASCII);
    private static final WebhookMessage DELIVERY = new WebhookMessage("c1-pager-7-0", "{\"größe\":\"日本\"}");

    @TempDir
    Path folder;

    private Optional<Path> headersFile = Optional.empty();
    private final ExecutorService executor = Executors.newFixedThreadPool(2);
    private final ManualTime time = new ManualTime().setWallClock(Instant.ofEpochMilli(NOW_MILLIS));
    private final ScheduledExecutorService timer = time.newScheduler(Thread::new);

    @AfterEach
    void stop() {
        executor.shutdownNow();
        timer.shutdownNow();
    }

    @Test
    void requestIsSignedWithEverySecretOverIdTimeAndBody() throws Exception {
        try (Receiver receiver = Receiver.answering(204)) {
            DeliveryResult deliveryResult = send(sender(receiver.url(), secret("new", NEW), secret("old", OLD)));

            assertThat(deliveryResult.verdict()).isEqualTo(AttemptOutcome.DELIVERED);
            Receiver.Request request = receiver.requests().get(0);
            String signed = "c1-pager-7-0.1700000000." + DELIVERY.body();
            assertThat(request.method()).isEqualTo("POST");
            assertThat(request.id()).isEqualTo("c1-pager-7-0");
            assertThat(request.timestamp()).isEqualTo("1700000000");
            assertThat(request.body()).isEqualTo(DELIVERY.body());
            assertThat(request.signatures()).isEqualTo(signature(NEW, signed) + " " + signature(OLD, signed));
            assertThat(request.keys()).isEqualTo(keyId(NEW) + " " + keyId(OLD));
        }
    }

    @Test
    void newSecretIsUsedWithoutARestartAndAnInvalidOneIsIgnored() throws Exception {
        Path file = secret("secret", OLD);
        try (Receiver receiver = Receiver.answering(200)) {
            HttpWebhookTransport sender = sender(receiver.url(), file);
            secret("secret", NEW);
            sender.reloadFiles();
            sender.reloadFiles();
            send(sender);
            Files.writeString(file, "not a secret");
            sender.reloadFiles();
            sender.reloadFiles();
            send(sender);

            assertThat(receiver.requests()).extracting(Receiver.Request::keys).containsExactly(keyId(NEW), keyId(NEW));
            assertThat(sender.reloadFailure().orElseThrow()).contains(file + " must contain whsec_");
        }
    }

    @Test
    void contentsOfSecretFilesAreInNoMessage() throws Exception {
        Path file = Files.writeString(folder.resolve("bad"), "whsec_c2hvcnQ=");

        assertThatThrownBy(() -> sender(URI.create("http://127.0.0.1:1"), file))
                .isInstanceOf(ConfigurationException.class)
                .hasMessageStartingWith("webhook pager: " + file + " must contain whsec_ and the base64 of 24 to 64")
                .hasMessageNotContaining("c2hvcnQ");
        assertThatThrownBy(() -> sender(URI.create("http://127.0.0.1:1"), folder.resolve("none")))
                .hasMessage("webhook pager: " + folder.resolve("none") + " does not exist");
        assertThat(WebhookSecret.parse("whsec_" + Base64.getEncoder().encodeToString(NEW)))
                .hasToString("Optional[Secret[" + keyId(NEW) + "]]");
        byte[] longest = new byte[64];
        String twoLines = Base64.getMimeEncoder(64, new byte[] {'\n'}).encodeToString(longest);
        assertThat(twoLines).hasLineCount(2);
        assertThat(WebhookSecret.parse("whsec_" + twoLines + "\r\n"))
                .hasToString("Optional[Secret[" + keyId(longest) + "]]");
        assertThat(WebhookSecret.parse("whsec_" + "a".repeat(32) + "\n" + "b".repeat(32)))
                .as("two secrets")
                .isEmpty();
    }

    @Test
    void headersOfAFileAreSentAndReloaded() throws Exception {
        Path file = Files.writeString(
                folder.resolve("headers"), "\uFEFF# pager\r\nAuthorization:  Token a:b \r\n\r\nuser-agent: mine");
        headersFile = Optional.of(file);
        List<String> seen = new CopyOnWriteArrayList<>();
        try (Receiver receiver = Receiver.answering(exchange -> {
            seen.add(exchange.getRequestHeaders().get("Authorization") + " "
                    + exchange.getRequestHeaders().get("User-Agent"));
            exchange.sendResponseHeaders(204, -1);
        })) {
            HttpWebhookTransport sender = sender(receiver.url(), secret("s", NEW));
            send(sender);
            Files.writeString(file, "Authorization: next\n");
            sender.reloadFiles();
            sender.reloadFiles();
            send(sender);

            assertThat(seen).containsExactly("[Token a:b] [mine]", "[next] [coordinator/1.2.3]");
        }
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            Bearer s3cret                 | line 1: must be a name, a colon and a value
            A: s3cret~B:                  | line 2: must be a name, a colon and a value
            A: s3cretä                    | line 1: must be a name, a colon and a value
            A: s3cret~a: s3cret           | line 2: a is listed twice
            Webhook-Signature: s3cret     | line 1: the node sets Webhook-Signature itself
            ~                             | contains no header
            """)
    void invalidHeadersFileIsRejectedWithoutShowingAValue(String lines, String error) throws Exception {
        headersFile = Optional.of(Files.writeString(folder.resolve("headers"), lines.replace('~', '\n')));

        assertThatThrownBy(() -> sender(URI.create("http://127.0.0.1:1"), secret("s", NEW)))
                .hasMessageContaining("headers " + error)
                .hasMessageNotContaining("s3cret");
    }

    @Test
    void verdictFollowsTheHttpStatus() {
        assertThat(List.of(200, 202, 204, 299)).allMatch(status -> verdict(status) == AttemptOutcome.DELIVERED);
        assertThat(List.of(400, 413, 415, 422)).allMatch(status -> verdict(status) == AttemptOutcome.REFUSED);
        assertThat(verdict(410)).isEqualTo(AttemptOutcome.GONE);
        assertThat(List.of(100, 199, 300, 301, 302, 307, 401, 403, 404, 408, 409, 429, 500, 502, 503, 504))
                .allMatch(status -> verdict(status) == AttemptOutcome.FAILED);
    }

    @Test
    void redirectIsNotFollowed() throws Exception {
        try (Receiver elsewhere = Receiver.answering(200);
                Receiver receiver = Receiver.answering(exchange -> {
                    exchange.getResponseHeaders()
                            .add("Location", elsewhere.url().toString());
                    exchange.sendResponseHeaders(307, -1);
                })) {
            assertThat(send(sender(receiver.url(), secret("s", NEW))).verdict()).isEqualTo(AttemptOutcome.FAILED);

            assertThat(elsewhere.requests()).isEmpty();
        }
    }

    @Test
    void retryAfterHeaderIsUsedUpToALimit() throws Exception {
        assertThat(asked("17")).isEqualTo(Duration.ofSeconds(17));
        assertThat(asked("999999999")).isEqualTo(Duration.ofMinutes(5));
        assertThat(asked("soon")).isEqualTo(Duration.ZERO);
        assertThat(asked("-1")).isEqualTo(Duration.ZERO);
        assertThat(asked("9".repeat(30))).isEqualTo(Duration.ofMinutes(5));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            Tue, 14 Nov 2023 22:14:20 GMT   | 59877
            Tuesday, 14-Nov-23 22:14:20 GMT | 59877
            Tue Nov 14 22:14:20 2023        | 59877
            Tue, 14 Nov 2023 22:13:00 GMT   | 0
            Fri, 31 Dec 9999 23:59:59 GMT   | 300000
            """)
    void retryAfterHeaderMayBeADate(String date, long millis) throws Exception {
        assertThat(asked(date)).isEqualTo(Duration.ofMillis(millis));
    }

    @Test
    void endlessResponseIsReadOnlyUpToALimit() throws Exception {
        byte[] much = new byte[8 << 10];
        try (Receiver receiver = Receiver.answering(exchange -> {
            exchange.sendResponseHeaders(200, 0);
            for (int i = 0; i < 100_000; i++) {
                exchange.getResponseBody().write(much);
            }
        })) {
            assertThat(send(sender(receiver.url(), secret("s", NEW))).verdict()).isEqualTo(AttemptOutcome.DELIVERED);
        }
    }

    @Test
    void requestWithoutAResponseTimesOut() throws Exception {
        try (ServerSocket silent = new ServerSocket(0, 50, InetAddress.getLoopbackAddress())) {
            URI url = URI.create("http://127.0.0.1:" + silent.getLocalPort() + "/secret-path");

            CompletableFuture<DeliveryResult> deliveryResult = begin(sender(url, secret("s", NEW)));

            assertThat(time.advanceToNextTimer()).isEqualTo(PATIENCE);

            assertThat(deliveryResult)
                    .succeedsWithin(PATIENCE)
                    .isEqualTo(DeliveryResult.noResponse("no response in time"));
        }
    }

    @Test
    void statusCountsEvenIfTheResponseBodyNeverEnds() throws Exception {
        CompletableFuture<Void> end = new CompletableFuture<>();
        try (Receiver receiver = Receiver.answering(exchange -> {
            exchange.sendResponseHeaders(200, 0);
            exchange.getResponseBody().write('x');
            exchange.getResponseBody().flush();
            end.join();
        })) {
            CompletableFuture<DeliveryResult> deliveryResult = begin(sender(receiver.url(), secret("s", NEW)));
            await().until(HttpWebhookTransportTest::isBodyBeingRead);

            time.advanceToNextTimer();

            assertThat(deliveryResult).succeedsWithin(PATIENCE).isEqualTo(DeliveryResult.ofStatus(200, Duration.ZERO));
        } finally {
            end.complete(null);
        }
    }

    @Test
    void errorDoesNotContainTheUrl() throws Exception {
        URI refused = URI.create("http://127.0.0.1:" + FreePorts.draw() + "/secret-path");

        assertThat(send(sender(refused, secret("s", NEW)))).isEqualTo(DeliveryResult.noResponse("cannot connect"));
        try (Receiver receiver = Receiver.answering(exchange -> {
            throw new IOException("closed without a response");
        })) {
            assertThat(send(sender(receiver.url(), secret("s", NEW))).why()).isEqualTo("the connection broke");
        }
    }

    @Test
    void onlyTheConfiguredAuthorityIsTrusted() throws Exception {
        TestAuthority right = new TestAuthority("right");
        Path ca = right.writeTo(folder, "right.crt");
        Path other = new TestAuthority("wrong").writeTo(folder, "wrong.crt");
        right.node("hooks").writeTo(folder, "hooks");
        try (Receiver receiver = Receiver.withTls(folder.resolve("hooks.crt"), folder.resolve("hooks.key"))) {
            assertThat(send(trusting(receiver.url(), ca)).verdict()).isEqualTo(AttemptOutcome.DELIVERED);
            assertThat(send(trusting(receiver.url(), other)).why()).startsWith("TLS failed");
            assertThat(receiver.requests()).hasSize(1);
        }
        Path none = Files.writeString(folder.resolve("none.crt"), "nothing");
        assertThatThrownBy(() -> trusting(URI.create("https://127.0.0.1:1"), none))
                .isInstanceOf(ConfigurationException.class)
                .hasMessageContaining("none.crt contains no certificate; it must be PEM");
    }

    private HttpWebhookTransport trusting(URI url, Path ca) throws Exception {
        return sender(url, Optional.of(ca), secret("s", NEW));
    }

    private Duration asked(String retryAfter) throws Exception {
        try (Receiver receiver = Receiver.answering(exchange -> {
            exchange.getResponseHeaders().add("Retry-After", retryAfter);
            exchange.sendResponseHeaders(503, -1);
        })) {
            return send(sender(receiver.url(), secret("s", NEW))).retryDelay();
        }
    }

    /** Only the stack of the sending thread shows that it has received the status. */
    private static boolean isBodyBeingRead() {
        return Thread.getAllStackTraces().values().stream()
                .flatMap(Arrays::stream)
                .anyMatch(frame -> frame.getMethodName().equals("readBody"));
    }

    private static AttemptOutcome verdict(int status) {
        return DeliveryResult.ofStatus(status, Duration.ZERO).verdict();
    }

    private static DeliveryResult send(HttpWebhookTransport sender) throws Exception {
        return begin(sender).get(PATIENCE.toSeconds(), TimeUnit.SECONDS);
    }

    private static CompletableFuture<DeliveryResult> begin(HttpWebhookTransport sender) {
        CompletableFuture<DeliveryResult> deliveryResult = new CompletableFuture<>();
        sender.send(DELIVERY, deliveryResult::complete);
        return deliveryResult;
    }

    private HttpWebhookTransport sender(URI url, Path... secrets) throws ConfigurationException {
        return sender(url, Optional.empty(), secrets);
    }

    private HttpWebhookTransport sender(URI url, Optional<Path> ca, Path... secrets) throws ConfigurationException {
        WebhookSettings settings = new WebhookSettings(
                "pager",
                url,
                "*",
                List.of(),
                List.of(secrets),
                ca,
                PATIENCE,
                Duration.ofHours(1),
                1,
                true,
                headersFile,
                WebhookSettings.BodyFormat.EVENT);
        return new HttpWebhookTransport(settings, executor, timer, "1.2.3", time);
    }

    private Path secret(String name, byte[] bytes) throws IOException {
        return Files.writeString(
                folder.resolve(name), "whsec_" + Base64.getEncoder().encodeToString(bytes) + "\n");
    }

    private static String signature(byte[] key, String text) throws Exception {
        Mac mac = Mac.getInstance("HmacSHA256");
        mac.init(new SecretKeySpec(key, "HmacSHA256"));
        return "v1," + Base64.getEncoder().encodeToString(mac.doFinal(text.getBytes(StandardCharsets.UTF_8)));
    }

    private static String keyId(byte[] key) throws Exception {
        return HexFormat.of()
                .formatHex(MessageDigest.getInstance("SHA-256").digest(key))
                .substring(0, 8);
    }
}
