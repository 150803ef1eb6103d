package dev.coordinator.common.text;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class SiteNameTest {

    @ParameterizedTest
    @ValueSource(strings = {"fra", "eu-central-1a", "DC_2.b", "1"})
    void acceptsNamesOfDataCentresAndZones(String text) {
        assertThat(SiteName.parse(text)).map(SiteName::toString).contains(text);
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "new york", "fra,ams", "zürich", "fra\n", "a=b"})
    void rejectsOtherCharacters(String text) {
        assertThat(SiteName.parse(text)).isEmpty();
    }

    @Test
    void hasAtMost63Characters() {
        assertThat(SiteName.isValid("a".repeat(63))).isTrue();
        assertThatIllegalArgumentException()
                .isThrownBy(() -> new SiteName("a".repeat(64)))
                .withMessageStartingWith("a site must be 1 to 63 characters of [A-Za-z0-9._-], not \"aaa");
    }
}
