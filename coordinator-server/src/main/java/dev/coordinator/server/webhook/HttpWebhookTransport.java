package dev.coordinator.server.webhook;

import com.google.common.collect.Comparators;
import dev.coordinator.common.io.BoundedTextFile;
import dev.coordinator.server.config.ConfigErrors.ConfigurationException;
import dev.coordinator.server.config.NodeConfiguration.WebhookSettings;
import dev.coordinator.server.config.ReloadedFiles;
import dev.coordinator.server.config.ReloadedFiles.FileReader;
import dev.coordinator.server.config.ReloadedFiles.ReloadStatus.Failure;
import dev.coordinator.server.outbound.HeadersFile;
import dev.coordinator.server.outbound.OutboundClient;
import dev.coordinator.server.outbound.OutboundFailures;
import dev.coordinator.server.outbound.OutboundResponse;
import dev.coordinator.server.outbound.TrustedAuthorities;
import dev.coordinator.server.webhook.CircuitBreaker.Backoff;
import dev.coordinator.server.webhook.WebhookSigner.WebhookSecret;
import dev.coordinator.server.webhook.WebhookTransport.DeliveryResult;
import dev.coordinator.server.webhook.WebhookTransport.WebhookMessage;
import dev.coordinator.time.Time;
import io.netty.handler.codec.DateFormatter;
import java.math.BigInteger;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Date;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.Executor;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import javax.net.ssl.SSLContext;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Sends messages to one receiver by HTTP: a signed POST request of HTTP/1.1, with a timeout for the whole exchange.
 * Does not follow redirects.
 */
final class HttpWebhookTransport implements WebhookTransport {

    private static final Logger LOG = LoggerFactory.getLogger(HttpWebhookTransport.class);
    private static final Duration MAX_RETRY_AFTER = Duration.ofNanos(Backoff.MAX_RETRY_AFTER_NANOS);
    private static final Pattern SECONDS = Pattern.compile("[0-9]+");

    /** A longer response closes the connection; only the status matters. */
    private static final int MAX_RESPONSE_BYTES = 64 << 10;

    /** What was made of the files. */
    private record SigningClient(WebhookSigner webhookSigner, Map<String, String> headers, OutboundClient client) {}

    private final WebhookSettings settings;
    private final Executor executor;
    private final ScheduledExecutorService timer;
    private final Time time;
    private final String userAgent;
    private final ReloadedFiles<SigningClient> files;

    /**
     * Creates a transport that is ready to send.
     *
     * @param executor runs the requests, each on a thread of its own
     * @throws ConfigurationException if one of its files cannot be used
     */
    HttpWebhookTransport(
            WebhookSettings settings, Executor executor, ScheduledExecutorService timer, String version, Time time)
            throws ConfigurationException {
        this.settings = settings;
        this.executor = executor;
        this.timer = timer;
        this.time = time;
        this.userAgent = "coordinator/" + version;
        this.files = new ReloadedFiles<>(this::load, time);
        logFiles();
    }

    /** Reloads the secrets, headers and authorities if they have changed. May block on the disk. */
    void reloadFiles() {
        OutboundClient before = files.value().client();
        switch (files.tick()) {
            case RELOADED -> {
                before.close();
                logFiles();
            }
            case RESTORED -> logFiles();
            case REJECTED ->
                LOG.error(
                        "event=webhook-files-not-read webhook={} why=\"{}\"",
                        settings.name(),
                        reloadFailure().orElse(""));
            case UNCHANGED -> {}
        }
    }

    /** Why the changed files are not in use; empty: they are. Never blocks. */
    Optional<String> reloadFailure() {
        return files.status().failure().map(Failure::why);
    }

    /** Closes the idle connections. */
    void close() {
        files.value().client().close();
    }

    private void logFiles() {
        Stream.concat(settings.secretFiles().stream(), settings.headersFile().stream())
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
        Map<String, String> headers = new TreeMap<>(String.CASE_INSENSITIVE_ORDER);
        headers.put("Content-Type", "application/json");
        headers.put("User-Agent", userAgent);
        parse(settings.headersFile(), reader, HeadersFile::parse).ifPresent(headers::putAll);
        Optional<SSLContext> trust = parse(settings.caFile(), reader, TrustedAuthorities::parse);
        return new SigningClient(
                new WebhookSigner(secrets),
                headers,
                new OutboundClient(settings.url(), trust, settings.timeout(), executor, timer, time));
    }

    private <T> Optional<T> parse(Optional<Path> file, FileReader reader, Function<String, T> parser)
            throws ConfigurationException {
        if (file.isEmpty()) {
            return Optional.empty();
        }
        try {
            return Optional.of(parser.apply(read(file.get(), reader)));
        } catch (IllegalArgumentException e) {
            throw unusable(file.get(), String.valueOf(e.getMessage()));
        }
    }

    private String read(Path file, FileReader reader) throws ConfigurationException {
        try {
            return reader.read(file);
        } catch (BoundedTextFile.UnreadableException e) {
            throw unusable(file, e.why());
        }
    }

    private ConfigurationException unusable(Path file, String why) {
        return new ConfigurationException("webhook " + settings.name(), file + " " + why);
    }

    @Override
    public void send(WebhookMessage message, Consumer<DeliveryResult> callback) {
        SigningClient now = files.value();
        long seconds = TimeUnit.MILLISECONDS.toSeconds(time.millis());
        Map<String, String> headers = new LinkedHashMap<>(now.headers());
        headers.put("webhook-id", message.id());
        headers.put("webhook-timestamp", Long.toString(seconds));
        headers.put("webhook-signature", now.webhookSigner().signatures(message.id(), seconds, message.body()));
        headers.put("coordinator-webhook-keys", now.webhookSigner().keyIds());
        var _ = now.client()
                .post(headers, message.body(), MAX_RESPONSE_BYTES)
                .thenApply(this::result)
                .exceptionally(failure -> DeliveryResult.noResponse(OutboundFailures.describe(failure)))
                .thenAccept(callback);
    }

    private DeliveryResult result(OutboundResponse response) {
        return DeliveryResult.ofStatus(
                response.status(), response.retryAfter().map(this::retryDelay).orElse(Duration.ZERO));
    }

    /** Reads seconds or a date. A date in the past, or a value that is not understood, requests no delay. */
    private Duration retryDelay(String text) {
        if (SECONDS.matcher(text).matches()) {
            return Duration.ofSeconds(new BigInteger(text)
                    .min(BigInteger.valueOf(MAX_RETRY_AFTER.toSeconds()))
                    .longValue());
        }
        Date date = DateFormatter.parseHttpDate(text);
        Duration asked = date == null ? Duration.ZERO : Duration.between(time.instant(), date.toInstant());
        return asked.isNegative() ? Duration.ZERO : Comparators.min(asked, MAX_RETRY_AFTER);
    }
}
