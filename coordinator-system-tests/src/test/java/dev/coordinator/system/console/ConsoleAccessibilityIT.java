package dev.coordinator.system.console;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.common.collect.ImmutableMap;
import dev.coordinator.system.harness.ClusterSpec;
import dev.coordinator.system.harness.TestNode;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Accessibility and layout of the web console: contrast, names, narrow screens and complete texts. */
@Tag("integration")
final class ConsoleAccessibilityIT {

    private static final String LONG = "a-name-that-is-longer-than-any-screen-is-wide/" + "x".repeat(60);

    /** Every page, with an element that it has when it is complete. */
    private static final Map<String, String> PAGES = ImmutableMap.of(
            "#/", ".attention tbody tr",
            "#/pools", ".list #pools tbody tr",
            "#/pools/demo", ".checkpoints",
            "#/hosts", ".hosts tbody tr",
            "#/cluster", ".node");

    private static final String TOO_WIDE = "return [...document.querySelectorAll('html, .card, dialog')]"
            + ".filter((each) => each.scrollWidth > each.clientWidth).map((each) => each.className + ' ' + each.scrollWidth)";

    /** Minimum contrast of texts at level AA of the Web Content Accessibility Guidelines is 4.5. */
    private static final String CONTRAST = """
            const style = getComputedStyle(document.documentElement);
            const probe = document.createElement('i');
            document.body.append(probe);
            const light = (name) => {
              probe.style.color = style.getPropertyValue(name);
              const parts = getComputedStyle(probe).color.match(/[0-9.]+/g).slice(0, 3).map((part) => {
                const value = Number(part) / 255;
                return value <= 0.03928 ? value / 12.92 : ((value + 0.055) / 1.055) ** 2.4;
              });
              return 0.2126 * parts[0] + 0.7152 * parts[1] + 0.0722 * parts[2];
            };
            const low = [];
            const pairs = [['--on-action', '--action'], ['--on-action', '--good-fill']];
            for (const tone of ['--link', '--good', '--doubtful', '--bad']) pairs.push([tone, tone + '-ground'], ['--faint', tone + '-ground']);
            for (const text of ['--text', '--faint', '--link', '--good', '--doubtful', '--bad']) {
              for (const ground of ['--ground', '--card', '--raised']) pairs.push([text, ground]);
            }
            for (const [text, ground] of pairs) {
              const [one, other] = [light(text), light(ground)].sort((a, b) => b - a);
              if (!((one + 0.05) / (other + 0.05) >= 4.5)) low.push(text + ' on ' + ground);
            }
            probe.remove();
            return low;
            """;

    @TempDir
    static Path folder;

    private static TestNode node;
    private static Browser browser;

    @BeforeAll
    static void start() throws Exception {
        browser = Browser.open(folder);
        node = ClusterSpec.embedded("dev-node").startOne(folder);
        await().atMost(Browser.PATIENCE).until(node.rest()::isReady);
        node.removeTtlCap();
        for (String pool : List.of("demo", LONG)) {
            node.rest()
                    .send(
                            "PATCH",
                            "/v1/pools/" + pool.replace("/", "%2F") + "/settings",
                            "{\"checkInIntervalMs\": 3600000, \"leaseTtlMs\": 10800000}");
            for (String instance : List.of("a", LONG)) {
                String path = "/v1/pools/" + pool.replace("/", "%2F") + "/instances/" + instance.replace("/", "%2F");
                node.rest()
                        .send(
                                "POST",
                                path + ":checkIn",
                                "{\"address\": \"%s:80\", \"labels\": {\"host\": \"%s\"}}"
                                        .formatted("h".repeat(200), instance));
            }
            node.rest()
                    .send(
                            "POST",
                            "/v1/pools/" + pool.replace("/", "%2F") + "/instances/" + LONG.replace("/", "%2F")
                                    + ":cordon",
                            "{\"comment\": \"%s\"}".formatted("why".repeat(80)));
        }
    }

    @AfterAll
    static void stop() throws Exception {
        if (browser != null) {
            browser.close();
        }
        if (node != null) {
            node.close();
        }
    }

    @AfterEach
    void assertNoErrorsInTheBrowser() throws Exception {
        assertThat(browser.log()).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"light", "dark"})
    void textsHaveEnoughContrast(String scheme) throws Exception {
        browser.setColorScheme(scheme);
        open("/#/pools");

        assertThat(browser.run(CONTRAST).getAsJsonArray()).isEmpty();
    }

    @Test
    void selectedColorSchemeOverridesThatOfTheSystem() throws Exception {
        browser.setColorScheme("dark");
        open("/#/pools");
        String dark = backgroundColor();
        browser.press("t");
        browser.awaitThat("document.getElementById('theme').title === 'Theme: light'");
        String light = backgroundColor();
        browser.setColorScheme("light");
        browser.press("t");
        browser.awaitThat("document.getElementById('theme').title === 'Theme: dark'");

        assertThat(backgroundColor()).isEqualTo(dark).isNotEqualTo(light);
        browser.press("t");
        browser.awaitThat("document.getElementById('theme').title === 'Theme: system'");
        assertThat(backgroundColor()).isEqualTo(light);
    }

    private static String backgroundColor() throws Exception {
        return browser.run("return getComputedStyle(document.body).backgroundColor")
                .getAsString();
    }

    @ParameterizedTest
    @CsvSource({"light, 1280", "dark, 390"})
    void everyPageAndDialogPassesAxeAndNeedsNoHorizontalScrolling(String scheme, int width) throws Exception {
        browser.setColorScheme(scheme);
        browser.resize(width, 800);
        open("/");
        for (Map.Entry<String, String> page : PAGES.entrySet()) {
            show(page.getKey(), page.getValue());
            assertAccessible(page.getKey());
        }
        show("#/pools/demo", ".checkpoints");
        browser.click("[data-action=pause]");
        browser.awaitText("#effect", "would be paused");
        assertAccessible("dialog");
    }

    @Test
    void longNamesFitOnANarrowScreen() throws Exception {
        browser.resize(360, 740);
        open("/");
        show("#/pools/" + LONG.replace("/", "%2F"), ".instances tbody tr");

        assertThat(browser.run(TOO_WIDE).getAsJsonArray()).isEmpty();
    }

    private static void show(String hash, String complete) throws Exception {
        browser.run("location.hash = " + Browser.quoted(hash));
        browser.awaitThat("document.querySelector(" + Browser.quoted(complete) + ")");
    }

    private static void assertAccessible(String what) throws Exception {
        assertThat(browser.accessibilityViolations()).as(what).isEmpty();
        assertThat(browser.run(TOO_WIDE).getAsJsonArray()).as(what).isEmpty();
    }

    @Test
    void durationsAreFormattedAsInCoordctl() throws Exception {
        open("/#/pools");

        assertThat(browser.run("""
                        return import('/console/durations.js').then(({ exact, rough, roughAtMost, parse }) => [
                          exact(0), exact(500), exact(1500), exact(3661500), exact(604800000), rough(92999), rough(9999), rough(3725000),
                          rough(90061000), roughAtMost(92001), roughAtMost(9901), parse('1h30m'), parse('1.5s'), parse('a while'), parse('0s'),
                          parse('1.1h'), parse('0.7d'), parse('1.5ms'),
                        ].map(String).join())""").getAsString())
                .isEqualTo("0ms,500ms,1.5s,1h 1m 1.5s,7d,1m 32s,9.9s,1h 2m,1d 1h,1m 33s,10s,5400000,1500,null,null"
                        + ",3960000,60480000,null");
    }

    private static void open(String place) throws Exception {
        browser.go("about:blank");
        browser.go(node.url() + place);
        browser.awaitThat("document.getElementById('liveness').textContent === 'Live'");
    }
}
