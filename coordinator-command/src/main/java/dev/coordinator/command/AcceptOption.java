package dev.coordinator.command;

import java.util.Collection;
import java.util.List;
import java.util.stream.Collectors;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.Option;
import picocli.CommandLine.TypeConversionException;

/**
 * The option {@code --accept}, with which the user declares a {@link Risk}. A value that names no present risk has no effect,
 * so all hosts can have the same command line.
 */
public final class AcceptOption {
    @Option(
            names = "--accept",
            order = 45,
            paramLabel = "WHAT",
            converter = RiskNameConverter.class,
            description = "Accept one thing that is refused as unsafe. The error names it. Can be repeated.")
    private List<String> names = List.of();

    public List<String> names() {
        return List.copyOf(names);
    }

    public List<Risk> undeclared(Collection<Risk> risks) {
        return risks.stream().filter(risk -> !names.contains(risk.name())).toList();
    }

    /** Throws a {@link UsageException} that describes each risk that isn't declared, one in a line. */
    public void require(Collection<Risk> risks) {
        List<Risk> undeclared = undeclared(risks);
        if (!undeclared.isEmpty()) {
            throw new UsageException(undeclared.stream().map(Risk::describe).collect(Collectors.joining("; ")));
        }
    }

    /** Converter that checks the form of a value. */
    static final class RiskNameConverter implements ITypeConverter<String> {
        @Override
        public String convert(String value) {
            if (!value.matches("[a-z][a-z-]*+(=\\P{Cntrl}+)?")) {
                throw new TypeConversionException("'" + value + "' is neither KIND nor KIND=NAME");
            }
            return value;
        }
    }
}
