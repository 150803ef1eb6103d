package dev.coordinator.server.config;

import dev.coordinator.common.text.YamlParser.YamlNode;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Predicate;

/**
 * Format of values that are a single scalar.
 *
 * @param wanted continues "must be" for text that cannot be parsed
 * @param limits continues "must be" for a parsed value that is not allowed
 * @param cause explains why text cannot be parsed, if it is a common mistake
 */
public record ScalarFormat<T>(
        String wanted,
        Function<String, Optional<T>> parse,
        String limits,
        Predicate<T> allowed,
        Function<T, String> writing,
        Function<String, Optional<String>> cause)
        implements ValueFormat<T> {

    ScalarFormat(
            String wanted,
            Function<String, Optional<T>> parse,
            String limits,
            Predicate<T> allowed,
            Function<T, String> writing) {
        this(wanted, parse, limits, allowed, writing, _ -> Optional.empty());
    }

    @Override
    public Optional<T> parse(String key, YamlNode value, ConfigErrors configErrors) {
        Optional<T> parsed = value instanceof YamlNode.Scalar scalar ? parse.apply(scalar.text()) : Optional.empty();
        Optional<String> refusal = parsed.isEmpty()
                ? Optional.of("must be " + wanted + ", not " + value.description() + explained(value))
                : violation(parsed.get());
        refusal.ifPresent(why -> configErrors.add(key, why));
        return refusal.isPresent() ? Optional.empty() : parsed;
    }

    private String explained(YamlNode value) {
        return value instanceof YamlNode.Scalar scalar
                ? cause.apply(scalar.text()).map(why -> ": " + why).orElse("")
                : "";
    }

    Optional<String> violation(T value) {
        return allowed.test(value) ? Optional.empty() : Optional.of("must be " + limits + ", not " + write(value));
    }

    @Override
    public String write(T value) {
        return writing.apply(value);
    }
}
