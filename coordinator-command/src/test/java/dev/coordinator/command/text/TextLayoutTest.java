package dev.coordinator.command.text;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import org.junit.jupiter.api.Test;

/** Text that is wider than the terminal. */
final class TextLayoutTest {

    private static final String WHY = "instance-b is primary, epoch 2, after instance-a: expired";

    @Test
    void onATerminalTextIsWrappedBelowItsBeginning() {
        assertThat(TextLayout.terminal(40, Map.of()).hanging("20:12:25  ", WHY, Style.BAD))
                .containsExactly(
                        "20:12:25  \u001b[31minstance-b is primary, epoch\u001b[0m",
                        "          \u001b[31m2, after instance-a: expired\u001b[0m");
    }

    @Test
    void afterAWideHeadingTextIsWrappedFurtherLeft() {
        String head = "20:12:25  orders  granted  ";
        assertThat(TextLayout.terminal(40, Map.of()).hanging(head, 10, WHY, Style.PLAIN))
                .containsExactly(
                        head + "instance-b is", "          primary, epoch 2, after", "          instance-a: expired");
        assertThat(TextLayout.NONE.hanging(head, 10, WHY, Style.PLAIN)).containsExactly(head + WHY);
    }

    @Test
    void aWordWiderThanTheTerminalIsSplit() {
        assertThat(TextLayout.terminal(20, Map.of()).lines("see https://example.org/wiki/primaries now"))
                .containsExactly("see", "https://example.org/", "wiki/primaries now");
    }

    @Test
    void eastAsianCharactersAreTwoColumnsWide() {
        assertThat(TextLayout.terminal(12, Map.of()).lines("北京 的 主 节点 坏了")).containsExactly("北京 的 主", "节点 坏了");
        assertThat(TextWidth.fit("北京的节点", 6)).isEqualTo("北京…");
        assertThat(TextWidth.of("Cafe\u0301")).isEqualTo(4);
    }

    @Test
    void inAPipeTextIsNotWrapped() {
        assertThat(TextLayout.NONE.hanging("20:12:25  ", WHY, Style.BAD)).containsExactly("20:12:25  " + WHY);
        assertThat(TextLayout.NONE.lines(WHY)).containsExactly(WHY);
    }

    @Test
    void textThatFitsIsUnchanged() {
        assertThat(TextLayout.terminal(80, Map.of()).lines("  two  spaces")).containsExactly("  two  spaces");
        assertThat(TextLayout.terminal(80, Map.of()).lines("")).containsExactly("");
    }
}
