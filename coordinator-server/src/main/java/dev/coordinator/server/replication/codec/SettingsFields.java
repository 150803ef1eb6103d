package dev.coordinator.server.replication.codec;

import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import com.google.protobuf.MessageOrBuilder;
import dev.coordinator.lease.PoolSetting;
import dev.coordinator.lease.PoolSettings;
import dev.coordinator.lease.SettingsOverrides;
import java.util.Objects;

/**
 * Settings of a pool as the fields of a protobuf message. The log and the API each have such a message, with one
 * optional field for each {@link PoolSetting}, under its name.
 */
public final class SettingsFields {

    private SettingsFields() {}

    /** Returns the settings whose fields are set. */
    public static SettingsOverrides read(Message message) {
        SettingsOverrides overrides = SettingsOverrides.NONE;
        for (PoolSetting setting : PoolSetting.ALL) {
            FieldDescriptor field = field(message, setting);
            if (message.hasField(field)) {
                overrides = overrides.with(setting, number(message.getField(field)));
            }
        }
        return overrides;
    }

    /** Sets the fields of the settings that have a value, and returns {@code message}. */
    public static <B extends Message.Builder> B write(SettingsOverrides overrides, B message) {
        for (PoolSetting setting : PoolSetting.ALL) {
            overrides.get(setting).ifPresent(value -> set(message, setting, value));
        }
        return message;
    }

    /** Sets the fields of all settings, and returns {@code message}. */
    public static <B extends Message.Builder> B write(PoolSettings settings, B message) {
        for (PoolSetting setting : PoolSetting.ALL) {
            set(message, setting, settings.get(setting));
        }
        return message;
    }

    private static long number(Object value) {
        if (value instanceof Boolean yes) {
            return yes ? 1 : 0;
        }
        return ((Number) value).longValue();
    }

    private static void set(Message.Builder message, PoolSetting setting, long value) {
        FieldDescriptor field = field(message, setting);
        switch (field.getJavaType()) {
            case LONG -> message.setField(field, value);
            case INT -> message.setField(field, Math.toIntExact(value));
            case BOOLEAN -> message.setField(field, value != 0);
            default -> throw new IllegalStateException(field.getFullName() + " is neither an integer nor a bool");
        }
    }

    private static FieldDescriptor field(MessageOrBuilder message, PoolSetting setting) {
        return Objects.requireNonNull(
                message.getDescriptorForType().findFieldByName(setting.fieldName()), setting.fieldName());
    }
}
