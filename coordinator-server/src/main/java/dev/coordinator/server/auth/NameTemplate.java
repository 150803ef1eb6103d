package dev.coordinator.server.auth;

import dev.coordinator.server.config.Glob;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Text with stars and variables, {@code orders-*} or {@code ${name}}. A star in the value of a variable is an ordinary
 * character.
 */
final class NameTemplate {

    private static final int MAX_CHARACTERS = 256;
    private static final int MAX_STARS = 4;
    private static final Pattern PIECE =
            Pattern.compile("\\$\\{(?<variable>[A-Za-z0-9._-]{1,64})}|(?<star>\\*)|(?<text>[!-~&&[^*$\"\\\\{}]]+)");

    private sealed interface Piece {
        record Text(String text) implements Piece {}

        record Star() implements Piece {}

        record Variable(String name) implements Piece {}
    }

    private final List<Piece> pieces;

    private NameTemplate(List<Piece> pieces) {
        this.pieces = List.copyOf(pieces);
    }

    /** @throws IllegalArgumentException if the text is invalid; says what is allowed */
    static NameTemplate parse(String text) {
        if (text.isEmpty() || text.length() > MAX_CHARACTERS) {
            throw new IllegalArgumentException("must have 1 to " + MAX_CHARACTERS + " characters");
        }
        List<Piece> pieces = new ArrayList<>();
        Matcher piece = PIECE.matcher(text);
        int at = 0;
        while (at < text.length()) {
            if (!piece.find(at) || piece.start() != at) {
                throw new IllegalArgumentException(
                        "must be visible ASCII characters, with * for any and ${...} for a variable");
            }
            pieces.add(piece(piece));
            at = piece.end();
        }
        NameTemplate template = new NameTemplate(pieces);
        if (template.stars() > MAX_STARS) {
            throw new IllegalArgumentException("must have no more than " + MAX_STARS + " stars");
        }
        return template;
    }

    private static Piece piece(Matcher found) {
        String variable = found.group("variable");
        if (variable != null) {
            return new Piece.Variable(variable);
        }
        String text = found.group("text");
        return text == null ? new Piece.Star() : new Piece.Text(text);
    }

    int stars() {
        return (int) pieces.stream().filter(Piece.Star.class::isInstance).count();
    }

    List<String> variables() {
        return pieces.stream()
                .filter(Piece.Variable.class::isInstance)
                .map(piece -> ((Piece.Variable) piece).name())
                .toList();
    }

    /** Returns a pattern; empty if a variable has no value or an empty one, so that the grant matches nothing. */
    Optional<Glob> toGlob(Function<String, Optional<String>> values) {
        List<String> parts = new ArrayList<>();
        StringBuilder part = new StringBuilder();
        for (Piece piece : pieces) {
            if (piece instanceof Piece.Star) {
                parts.add(part.toString());
                part.setLength(0);
            } else if (piece instanceof Piece.Text text) {
                part.append(text.text());
            } else if (piece instanceof Piece.Variable variable) {
                Optional<String> value = values.apply(variable.name()).filter(found -> !found.isEmpty());
                if (value.isEmpty()) {
                    return Optional.empty();
                }
                part.append(value.get());
            } else {
                throw new IllegalStateException("unknown case: " + piece);
            }
        }
        parts.add(part.toString());
        return Optional.of(new Glob(parts));
    }

    /** Resolves the variables of a template that has no stars; empty as with {@link #toGlob}. */
    Optional<String> resolve(Function<String, Optional<String>> values) {
        StringBuilder resolved = new StringBuilder();
        for (Piece piece : pieces) {
            if (piece instanceof Piece.Text text) {
                resolved.append(text.text());
            } else if (piece instanceof Piece.Variable variable) {
                Optional<String> value = values.apply(variable.name()).filter(found -> !found.isEmpty());
                if (value.isEmpty()) {
                    return Optional.empty();
                }
                resolved.append(value.get());
            } else {
                throw new IllegalStateException("a name can't contain " + piece);
            }
        }
        return Optional.of(resolved.toString());
    }

    /** Whether some values of the variables yield {@code name}. */
    boolean canProduce(String name) {
        return new NameTemplate(pieces.stream()
                        .map(piece -> piece instanceof Piece.Variable ? new Piece.Star() : piece)
                        .toList())
                .toGlob(variable -> Optional.empty())
                .orElseThrow()
                .matches(name);
    }

    /** Returns a regular expression with a group for each star. */
    Pattern toCapturingPattern(String star) {
        StringBuilder expression = new StringBuilder();
        for (Piece piece : pieces) {
            if (piece instanceof Piece.Text text) {
                expression.append(Pattern.quote(text.text()));
            } else if (piece instanceof Piece.Star) {
                expression.append('(').append(star).append(')');
            } else {
                throw new IllegalStateException("a pattern can't contain " + piece);
            }
        }
        return Pattern.compile(expression.toString());
    }
}
