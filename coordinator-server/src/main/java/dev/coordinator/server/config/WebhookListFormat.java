package dev.coordinator.server.config;

import dev.coordinator.common.text.QuotedText;
import dev.coordinator.common.text.YamlParser.YamlNode;
import dev.coordinator.lease.Change.ChangeKind;
import dev.coordinator.server.cluster.HostPort;
import dev.coordinator.server.config.NodeConfiguration.WebhookSettings;
import dev.coordinator.server.config.NodeConfiguration.WebhookSettings.BodyFormat;
import java.net.URI;
import java.net.URISyntaxException;
import java.net.URL;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;

/** Format of {@code webhooks}: a list of receivers. */
final class WebhookListFormat implements ValueFormat<List<WebhookSettings>> {

    private static final String SHOWN = "{name, url, secret_files, …}";
    static final List<String> FIELDS = List.of(
            "name",
            "url",
            "pools",
            "events",
            "secret_files",
            "ca_file",
            "timeout",
            "give_up_after",
            "max_in_flight",
            "insecure",
            "headers_file",
            "format");

    private static final ValueFormat<String> NAME = ValueFormats.id("A-Za-z0-9_-");
    private static final ValueFormat<URI> URL = new UrlFormat();
    private static final int MAX_WEBHOOKS = 16;
    private static final int MAX_PATTERN = 256;
    private static final String POOL_NAMES =
            "pool names separated by commas, with * for any characters, at most " + MAX_PATTERN + " characters";
    private static final Pattern POOL_NAME = Pattern.compile("[A-Za-z0-9._:/*-]+");
    private static final ValueFormat<String> POOLS = new TextOrListFormat<>(new ScalarFormat<>(
            POOL_NAMES, WebhookListFormat::pools, POOL_NAMES, text -> text.length() <= MAX_PATTERN, QuotedText::of));
    private static final ValueFormat<List<ChangeKind>> EVENTS =
            new ListFormat<>(ValueFormats.choice(ChangeKind.class), "events", 1, ChangeKind.values().length);
    private static final ValueFormat<List<Path>> SECRETS = new ListFormat<>(ValueFormats.file(), "files", 1, 4);
    private static final ValueFormat<Duration> TIMEOUT =
            ValueFormats.duration(Duration.ofMillis(100), Duration.ofMinutes(1));
    private static final ValueFormat<Duration> GIVE_UP =
            ValueFormats.duration(Duration.ofSeconds(1), Duration.ofDays(3));
    private static final ValueFormat<Integer> IN_FLIGHT = ValueFormats.count(1, 64);

    @Override
    public Optional<List<WebhookSettings>> parse(String key, YamlNode value, ConfigErrors configErrors) {
        if (!(value instanceof YamlNode.Sequence list)) {
            configErrors.add(key, "must be a list of " + SHOWN + ", not " + value.description());
            return Optional.empty();
        }
        int before = configErrors.count();
        List<WebhookSettings> webhooks = new ArrayList<>();
        Map<String, String> names = new HashMap<>();
        for (int i = 0; i < list.items().size(); i++) {
            String path = key + "[" + i + "]";
            Optional<WebhookSettings> read = ListItemReader.of(
                            path, list.items().get(i), "a webhook", SHOWN, FIELDS, configErrors)
                    .flatMap(fields -> webhook(fields));
            read.map(each -> names.putIfAbsent(each.name(), path))
                    .ifPresent(first -> configErrors.add(
                            path + ".name", "is already used by " + first + "; each name must be unique"));
            read.ifPresent(webhooks::add);
        }
        if (webhooks.size() > MAX_WEBHOOKS) {
            configErrors.add(key, "must list " + limits() + ", not " + webhooks.size());
        }
        return configErrors.count() == before ? Optional.of(List.copyOf(webhooks)) : Optional.empty();
    }

    @Override
    public String limits() {
        return "at most " + MAX_WEBHOOKS + " webhooks";
    }

    @Override
    public String write(List<WebhookSettings> value) {
        return value.isEmpty() ? "none" : value.toString();
    }

    private static Optional<WebhookSettings> webhook(ListItemReader fields) {
        Optional<String> name = fields.required("name", NAME);
        Optional<URI> url = fields.required("url", URL);
        Optional<List<Path>> secrets = fields.required("secret_files", SECRETS);
        Optional<Path> ca = fields.optional("ca_file", ValueFormats.file());
        boolean insecure = fields.optional("insecure", ValueFormats.flag()).orElse(false);
        WebhookSettings rest = new WebhookSettings(
                name.orElse(""),
                url.orElse(URI.create("https://localhost")),
                fields.optional("pools", POOLS).orElse("*"),
                fields.optional("events", EVENTS).orElse(List.of(ChangeKind.values())),
                secrets.orElse(List.of()),
                ca,
                fields.optional("timeout", TIMEOUT).orElse(Duration.ofSeconds(10)),
                fields.optional("give_up_after", GIVE_UP).orElse(Duration.ofDays(1)),
                fields.optional("max_in_flight", IN_FLIGHT).orElse(8),
                insecure,
                fields.optional("headers_file", ValueFormats.file()),
                fields.optional("format", ValueFormats.choice(BodyFormat.class)).orElse(BodyFormat.EVENT));
        url.ifPresent(known -> checkSafe(known, ca.isPresent(), insecure, fields));
        return name.isPresent() && url.isPresent() && secrets.isPresent() ? Optional.of(rest) : Optional.empty();
    }

    /** Removes spaces around the commas. Empty if a name contains characters that no pool name has. */
    private static Optional<String> pools(String text) {
        List<String> names = Arrays.stream(text.strip().replaceFirst(",$", "").split(",", -1))
                .map(String::strip)
                .toList();
        return names.stream().allMatch(name -> POOL_NAME.matcher(name).matches())
                ? Optional.of(String.join(",", names))
                : Optional.empty();
    }

    private static void checkSafe(URI url, boolean ca, boolean insecure, ListItemReader fields) {
        boolean loopback = UrlFormat.host(url).map(HostPort::isLoopback).orElse(false);
        if (UrlFormat.isPlain(url) && !loopback && !insecure) {
            fields.refuse(
                    "url",
                    "is http to another machine, so anyone on the network between them can read and change the"
                            + " messages; use https, or set `insecure: true` for this webhook if that network is"
                            + " protected");
        }
        if (insecure && !UrlFormat.isPlain(url)) {
            fields.refuse("insecure", "has no effect with https; remove it");
        }
        if (ca && UrlFormat.isPlain(url)) {
            fields.refuse("ca_file", "has no effect with http; remove it, or use https");
        }
    }

    /** Format of a webhook's URL. Errors never contain the rejected value, because it may contain a secret. */
    static final class UrlFormat implements ValueFormat<URI> {

        private static final int MAX_CHARACTERS = 2048;

        @Override
        public Optional<URI> parse(String key, YamlNode value, ConfigErrors configErrors) {
            Optional<URI> url = value instanceof YamlNode.Scalar scalar ? parsed(scalar.text()) : Optional.empty();
            Optional<String> why = url.isEmpty() ? Optional.of("must be " + limits()) : violation(url.get());
            why.ifPresent(each -> configErrors.add(key, each));
            return why.isPresent() ? Optional.empty() : url;
        }

        Optional<String> violation(URI value) {
            if (value.getRawUserInfo() != null) {
                return Optional.of("must not contain a user or a password; the signature authenticates the sender");
            }
            if (value.getRawFragment() != null) {
                return Optional.of("must not contain a fragment (#), which is never sent");
            }
            if (value.getHost() == null
                    && String.valueOf(value.getRawAuthority()).contains("_")) {
                return Optional.of(
                        "has a host name with an underscore, which Java's URL parser rejects; use another name of"
                                + " the host, or its address");
            }
            return host(value).isPresent() ? Optional.empty() : Optional.of("must be " + limits());
        }

        @Override
        public String limits() {
            return "an https or http URL with a host, of at most " + MAX_CHARACTERS + " characters";
        }

        @Override
        public String write(URI value) {
            return value.toString();
        }

        static boolean isPlain(URI url) {
            return url.getScheme().equals("http");
        }

        /** Host and port; the port is 1 if the URL has none. */
        static Optional<HostPort> host(URI url) {
            String host = url.getHost();
            boolean known = "https".equals(url.getScheme()) || "http".equals(url.getScheme());
            int port = url.getPort() < 0 ? 1 : url.getPort();
            return known && host != null ? HostPort.parse(host + ":" + port) : Optional.empty();
        }

        private static Optional<URI> parsed(String text) {
            try {
                return text.length() > MAX_CHARACTERS ? Optional.empty() : Optional.of(new URI(text));
            } catch (URISyntaxException _) {
                return Optional.empty();
            }
        }
    }
}
