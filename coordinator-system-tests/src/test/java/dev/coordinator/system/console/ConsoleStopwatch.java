package dev.coordinator.system.console;

import com.google.gson.JsonObject;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

/** Browser that times how a page of the console loads with an empty cache. */
public final class ConsoleStopwatch implements AutoCloseable {

    /** Notes the start of the scripts, the first frame with data, and the first with the result of the pass over all pools. */
    @SuppressWarnings("InlineFormatString")
    private static final String STOPWATCH = """
            window.times = {};
            const note = (name) => {
              if (!(name in times)) {
                times[name] = 0;
                requestAnimationFrame(() => setTimeout(() => { times[name] = Math.round(performance.now()); }));
              }
            };
            addEventListener('DOMContentLoaded', () => { times.scripts = Math.round(performance.now()); });
            new MutationObserver(() => {
              if (document.querySelector('#pools tbody tr, .overview .totals, .events .changes li')) note('data');
              if (document.querySelector('#summary, .overview .totals')?.textContent.includes((%d).toLocaleString('en-US'))) note('complete');
            }).observe(document, { subtree: true, childList: true, characterData: true });
            """;

    /**
     * Milliseconds since the navigation began.
     *
     * @param complete until the page shows its total
     */
    public record PageTimes(long scripts, long data, long complete) {}

    private final Browser browser;

    public ConsoleStopwatch(Path folder) throws IOException, InterruptedException {
        browser = Browser.open(folder);
    }

    /** Loads a page, waits until it shows this total of pools or events, and leaves it. */
    public PageTimes load(String url, int total) throws IOException, InterruptedException {
        browser.devtools("Network.clearBrowserCache", "{}");
        browser.goWith(STOPWATCH.formatted(total), url);
        browser.awaitThat("times.data && times.complete");
        JsonObject times = browser.run("return times").getAsJsonObject();
        browser.go("about:blank");
        return new PageTimes(
                times.get("scripts").getAsLong(),
                times.get("data").getAsLong(),
                times.get("complete").getAsLong());
    }

    /** What the pages have logged. */
    List<String> log() throws IOException, InterruptedException {
        return browser.log();
    }

    @Override
    public void close() {
        browser.close();
    }
}
