package dev.coordinator.gateway.console;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/** Loader of the files of the web console from the jar. */
public final class ConsoleFiles {

    /** Name of the page. */
    public static final String PAGE = "index.html";

    /** Names of the files that the page loads. */
    static final List<String> LOADED = List.of(
            "actions.js",
            "announce.js",
            "api.js",
            "backoff.js",
            "charts.js",
            "cluster-view.js",
            "console.css",
            "dialog.js",
            "dom.js",
            "durations.js",
            "event-list.js",
            "events-view.js",
            "events.js",
            "feed.js",
            "format.js",
            "host-drain.js",
            "host-view.js",
            "hosts-view.js",
            "icon.svg",
            "instance-text.js",
            "job-table.js",
            "jobs-view.js",
            "keys.js",
            "list-view.js",
            "live.js",
            "main.js",
            "notice.js",
            "overview-view.js",
            "pages.css",
            "parts.js",
            "pool-cards.js",
            "pool-table.js",
            "pool-text.js",
            "pool-view.js",
            "preferences.js",
            "quorum.js",
            "request-form.js",
            "rights.js",
            "route.js",
            "session.js",
            "sign-in.js",
            "site-cards.js",
            "source.js",
            "time-range.js",
            "timeline.js",
            "types.js",
            "vacancy.js");

    private static final Map<String, String> TYPES = Map.of(
            "html", "text/html; charset=utf-8",
            "css", "text/css; charset=utf-8",
            "js", "text/javascript; charset=utf-8",
            "svg", "image/svg+xml");

    /** Attribute of the page that enables actions. */
    private static final String ACTIONS = "data-actions=\"off\"";

    private static final String MODULES = "<!-- modules -->";

    private ConsoleFiles() {}

    /**
     * Returns the page that loads all other files.
     *
     * @param actions whether it offers the actions of an operator
     */
    public static ConsoleFile page(boolean actions) {
        ConsoleFile page = read(PAGE);
        if (!page.text().contains(ACTIONS)) {
            throw new IllegalStateException("the page of the console doesn't contain " + ACTIONS);
        }
        String text = page.text().replace(MODULES, preloads());
        return new ConsoleFile(page.name(), page.type(), actions ? text.replace(ACTIONS, "data-actions=\"on\"") : text);
    }

    /** With these links a browser requests all modules at once, and not one level of imports after the other. */
    private static String preloads() {
        return LOADED.stream()
                .filter(name -> name.endsWith(".js") && !name.equals("types.js"))
                .map(name -> "<link rel=\"modulepreload\" href=\"console/" + name + "\">")
                .collect(Collectors.joining("\n"));
    }

    /** Returns the files that the page loads. */
    public static List<ConsoleFile> loaded() {
        return LOADED.stream().map(ConsoleFiles::read).toList();
    }

    private static ConsoleFile read(String name) {
        String type = TYPES.get(name.substring(name.lastIndexOf('.') + 1));
        try (InputStream in = ConsoleFiles.class.getResourceAsStream(name)) {
            if (in == null || type == null) {
                throw new IllegalStateException(
                        "the console file " + name + " is not in the jar, or its type is unknown");
            }
            return new ConsoleFile(name, type, new String(in.readAllBytes(), StandardCharsets.UTF_8));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /**
     * File of the web console.
     *
     * @param name such as {@code main.js}
     * @param type content type
     */
    public record ConsoleFile(String name, String type, String text) {}
}
