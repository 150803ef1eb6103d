package dev.coordinator.command;

import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

/** Converter for options whose value is an unsigned 64-bit number, as in the API. */
public final class UnsignedLongConverter implements ITypeConverter<Long> {

    @Override
    public Long convert(String value) {
        try {
            return Long.parseUnsignedLong(value);
        } catch (NumberFormatException _) {
            throw new TypeConversionException("'" + value + "' is not a whole number from 0 to 18446744073709551615");
        }
    }
}
