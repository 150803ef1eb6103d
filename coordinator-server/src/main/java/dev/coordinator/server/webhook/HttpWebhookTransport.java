package dev.coordinator.server.webhook;

import dev.coordinator.common.io.BoundedTextFile;
import dev.coordinator.server.config.ConfigErrors.ConfigurationException;
import dev.coordinator.server.config.NodeConfiguration.WebhookSettings;
import dev.coordinator.server.config.ReloadedFiles;
import dev.coordinator.server.config.ReloadedFiles.FileReader;
import dev.coordinator.server.config.ReloadedFiles.ReloadStatus.Failure;
import dev.coordinator.server.webhook.CircuitBreaker.Backoff;
import dev.coordinator.server.webhook.WebhookSigner.WebhookSecret;
import dev.coordinator.server.webhook.WebhookTransport.DeliveryResult;
import dev.coordinator.server.webhook.WebhookTransport.WebhookMessage;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodySubscriber;
import java.net.http.HttpTimeoutException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.Certificate;
import java.security.cert.CertificateFactory;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.Flow;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLException;
import javax.net.ssl.TrustManagerFactory;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Sends messages to one receiver by HTTP: a signed POST request of HTTP/1.1, with a timeout for the whole exchange.
 * Does not follow redirects.
 */
final class HttpWebhookTransport implements WebhookTransport {

    private static final Logger LOG = LoggerFactory.getLogger(HttpWebhookTransport.class);
    private static final Duration MAX_RETRY_AFTER = Duration.ofNanos(Backoff.MAX_RETRY_AFTER_NANOS);

    /** What was made of the files. */
    private record SigningClient(WebhookSigner webhookSigner, HttpClient client) {}

    private final WebhookSettings settings;
    private final Executor executor;
    private final ScheduledExecutorService timer;
    private final LongSupplier wallMillis;
    private final String userAgent;
    private final ReloadedFiles<SigningClient> files;

    /**
     * Creates a transport that is ready to send.
     *
     * @param executor runs the tasks of the HTTP client, which may wait for a name server
     * @throws ConfigurationException if a secret or the authorities cannot be used
     */
    HttpWebhookTransport(
            WebhookSettings settings,
            Executor executor,
            ScheduledExecutorService timer,
            LongSupplier wallMillis,
            String version)
            throws ConfigurationException {
        this.settings = settings;
        this.executor = executor;
        this.timer = timer;
        this.wallMillis = wallMillis;
        this.userAgent = "coordinator/" + version;
        this.files = new ReloadedFiles<>(this::load, InstantSource.system());
        logFiles();
    }

    /** Reloads the secrets and authorities if they have changed. May block on the disk. */
    void reloadFiles() {
        switch (files.tick()) {
            case RELOADED, RESTORED -> logFiles();
            case REJECTED ->
                LOG.error(
                        "event=webhook-files-not-read webhook={} why=\"{}\"",
                        settings.name(),
                        files.status().failure().map(Failure::why).orElse(""));
            case UNCHANGED -> {}
        }
    }

    private void logFiles() {
        settings.secretFiles().stream()
                .filter(BoundedTextFile::isWorldReadable)
                .forEach(file ->
                        LOG.warn("event=webhook-secret-for-everyone webhook={} file={}", settings.name(), file));
        LOG.info(
                "event=webhook-files-read webhook={} host={} keys=\"{}\"",
                settings.name(),
                settings.host(),
                files.value().webhookSigner().keyIds());
    }

    private SigningClient load(FileReader reader) throws ConfigurationException {
        List<WebhookSecret> secrets = new ArrayList<>();
        for (Path file : settings.secretFiles()) {
            secrets.add(WebhookSecret.parse(read(file, reader))
                    .orElseThrow(() -> unusable(
                            file,
                            "must contain whsec_ and the base64 of 24 to 64 random bytes; create it with:"
                                    + " echo \"whsec_$(openssl rand -base64 32)\"")));
        }
        HttpClient.Builder client = HttpClient.newBuilder()
                .version(HttpClient.Version.HTTP_1_1)
                .followRedirects(HttpClient.Redirect.NEVER)
                .connectTimeout(settings.timeout())
                .executor(executor);
        if (settings.caFile().isPresent()) {
            client.sslContext(trusting(settings.caFile().get(), reader));
        }
        return new SigningClient(new WebhookSigner(secrets), client.build());
    }

    private String read(Path file, FileReader reader) throws ConfigurationException {
        try {
            return reader.read(file, StandardCharsets.ISO_8859_1);
        } catch (BoundedTextFile.UnreadableException e) {
            throw unusable(file, e.why());
        }
    }

    private ConfigurationException unusable(Path file, String why) {
        return new ConfigurationException("webhook " + settings.name(), file + " " + why);
    }

    /** Returns a context that trusts the authorities in this file and no others. */
    private SSLContext trusting(Path file, FileReader reader) throws ConfigurationException {
        byte[] pem = read(file, reader).getBytes(StandardCharsets.ISO_8859_1);
        try {
            KeyStore store = KeyStore.getInstance(KeyStore.getDefaultType());
            store.load(null, null);
            for (Certificate certificate :
                    CertificateFactory.getInstance("X.509").generateCertificates(new ByteArrayInputStream(pem))) {
                store.setCertificateEntry("authority-" + store.size(), certificate);
            }
            if (store.size() == 0) {
                throw unusable(file, "contains no certificate");
            }
            TrustManagerFactory trust = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
            trust.init(store);
            SSLContext context = SSLContext.getInstance("TLS");
            context.init(null, trust.getTrustManagers(), null);
            return context;
        } catch (ConfigurationException e) {
            throw e;
        } catch (GeneralSecurityException | IOException e) {
            throw unusable(file, "contains no valid PEM certificates: " + e.getMessage());
        }
    }

    @Override
    public void send(WebhookMessage message, Consumer<DeliveryResult> callback) {
        try {
            SigningClient now = files.value();
            CompletableFuture<DeliveryResult> received = new CompletableFuture<>();
            CompletableFuture<HttpResponse<Boolean>> sent = now.client()
                    .sendAsync(request(message, now.webhookSigner()), answer -> {
                        received.complete(read(answer));
                        return new DiscardingBodySubscriber();
                    });
            ScheduledFuture<?> end =
                    timer.schedule(() -> sent.cancel(true), settings.timeout().toNanos(), TimeUnit.NANOSECONDS);
            CompletableFuture<?> unused = sent.whenComplete((answer, failed) -> {
                end.cancel(false);
                callback.accept(received.getNow(DeliveryResult.noResponse(why(failed))));
            });
        } catch (RejectedExecutionException closed) {
            callback.accept(DeliveryResult.noResponse("the node is stopping"));
        }
    }

    private HttpRequest request(WebhookMessage message, WebhookSigner webhookSigner) {
        long seconds = TimeUnit.MILLISECONDS.toSeconds(wallMillis.getAsLong());
        return HttpRequest.newBuilder(settings.url())
                .timeout(settings.timeout())
                .header("Content-Type", "application/json")
                .header("User-Agent", userAgent)
                .header("webhook-id", message.id())
                .header("webhook-timestamp", Long.toString(seconds))
                .header("webhook-signature", webhookSigner.signatures(message.id(), seconds, message.body()))
                .header("coordinator-webhook-keys", webhookSigner.keyIds())
                .POST(HttpRequest.BodyPublishers.ofString(message.body()))
                .build();
    }

    /** The status alone decides, even if reading the body fails. */
    private static DeliveryResult read(HttpResponse.ResponseInfo answer) {
        return DeliveryResult.ofStatus(
                answer.statusCode(),
                answer.headers()
                        .firstValue("Retry-After")
                        .map(HttpWebhookTransport::seconds)
                        .orElse(Duration.ZERO));
    }

    /** A date, or a value that is not understood, requests no delay. */
    private static Duration seconds(String text) {
        boolean number = !text.isEmpty() && text.length() <= 9 && text.chars().allMatch(c -> c >= '0' && c <= '9');
        Duration asked = number ? Duration.ofSeconds(Long.parseLong(text)) : Duration.ZERO;
        return asked.compareTo(MAX_RETRY_AFTER) > 0 ? MAX_RETRY_AFTER : asked;
    }

    /** Description of a failure that contains nothing of the URL, as the library's message might. */
    private static String why(@Nullable Throwable failed) {
        Throwable cause =
                failed instanceof CompletionException && failed.getCause() != null ? failed.getCause() : failed;
        if (cause instanceof CancellationException || cause instanceof HttpTimeoutException) {
            return "no response in time";
        }
        if (cause instanceof java.net.ConnectException) {
            return "cannot connect";
        }
        if (cause instanceof SSLException) {
            return "TLS failed: " + cause.getClass().getSimpleName();
        }
        return cause instanceof IOException
                ? "the connection broke"
                : "not sent: " + (cause == null ? "" : cause.getClass().getSimpleName());
    }

    /** Reads and discards a response body, so that the connection can be reused. */
    static final class DiscardingBodySubscriber implements BodySubscriber<Boolean> {

        /** A longer body closes the connection; only the status matters. */
        static final long MAX_BYTES = 64 << 10;

        private final CompletableFuture<Boolean> done = new CompletableFuture<>();
        private Flow.@Nullable Subscription subscription;
        private long read;

        @Override
        public CompletionStage<Boolean> getBody() {
            return done;
        }

        @Override
        public void onSubscribe(Flow.Subscription given) {
            subscription = given;
            given.request(Long.MAX_VALUE);
        }

        @Override
        public void onNext(List<ByteBuffer> buffers) {
            for (ByteBuffer buffer : buffers) {
                read += buffer.remaining();
            }
            if (read > MAX_BYTES && subscription != null) {
                subscription.cancel();
                done.complete(false);
            }
        }

        @Override
        public void onError(Throwable failed) {
            done.complete(false);
        }

        @Override
        public void onComplete() {
            done.complete(true);
        }
    }
}
