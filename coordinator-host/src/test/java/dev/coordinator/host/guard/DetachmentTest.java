package dev.coordinator.host.guard;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayInputStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

final class DetachmentTest {

    @Test
    void outputArrivesInLinesOfLimitedLength() {
        List<String> lines = new ArrayList<>();
        String longest = "x".repeat(Detachment.MAX_LINE_BYTES);
        String output = "Grüße\r\n\n" + longest + "\n" + longest + "rest";

        new Detachment("", lines::add, true)
                .readLines(new ByteArrayInputStream(output.getBytes(StandardCharsets.UTF_8)));

        assertThat(lines).containsExactly("Grüße", "", longest, longest, "rest");
    }
}
