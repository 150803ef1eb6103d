package dev.coordinator.server.replication.codec;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import dev.coordinator.journal.v1.Settings;
import dev.coordinator.lease.PoolSetting;
import dev.coordinator.lease.SettingsOverrides;
import dev.coordinator.v1.PoolSettings;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** The messages of the log and of the API agree with the list of settings. */
final class SettingsFieldsTest {

    static List<Message> messages() {
        return List.of(Settings.getDefaultInstance(), PoolSettings.getDefaultInstance());
    }

    @ParameterizedTest(name = "{index}")
    @MethodSource("messages")
    void messageHasOneOptionalFieldForEachSetting(Message empty) {
        assertThat(empty.getDescriptorForType().getFields())
                .allMatch(FieldDescriptor::hasPresence)
                .extracting(FieldDescriptor::getName)
                .containsExactlyElementsOf(
                        PoolSetting.ALL.stream().map(PoolSetting::fieldName).toList());
    }

    @ParameterizedTest(name = "{index}")
    @MethodSource("messages")
    void zeroIsAValueAndSetsOnlyItsField(Message empty) {
        for (PoolSetting setting : PoolSetting.ALL) {
            SettingsOverrides zero = SettingsOverrides.NONE.with(setting, 0);

            Message written = SettingsFields.write(zero, empty.toBuilder()).build();

            assertThat(written.getAllFields().keySet())
                    .extracting(FieldDescriptor::getName)
                    .containsExactly(setting.fieldName());
            assertThat(SettingsFields.read(written)).isEqualTo(zero).isNotEqualTo(SettingsOverrides.NONE);
        }
    }
}
