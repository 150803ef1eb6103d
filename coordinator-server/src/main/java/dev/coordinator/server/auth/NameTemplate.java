package dev.coordinator.server.auth;

import com.google.common.collect.Lists;
import com.google.common.math.LongMath;
import dev.coordinator.server.config.Glob;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * Text with stars and variables, {@code orders-*} or {@code ${name}}. A star in the value of a variable is an ordinary
 * character.
 */
final class NameTemplate {

    /** Limit of the patterns that the lists of one token may yield for one template. */
    static final int MAX_PATTERNS = 256;

    private static final int MAX_CHARACTERS = 256;
    private static final int MAX_STARS = 4;
    private static final Pattern PIECE =
            Pattern.compile("\\$\\{(?<variable>[A-Za-z0-9._:/@-]{1,128})}|(?<star>\\*)|(?<text>[!-~&&[^*$\"\\\\{}]]+)");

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

    /**
     * Returns a pattern for each combination of the variables' values; none if there are too many. A variable that
     * occurs twice has the same value in both places.
     */
    List<Glob> toGlobs(Function<String, List<String>> values) {
        if (hasTooManyPatterns(values)) {
            return List.of();
        }
        List<String> names = variables().stream().distinct().toList();
        return Lists.cartesianProduct(names.stream().map(values).toList()).stream()
                .flatMap(chosen -> toGlob(name -> Optional.of(chosen.get(names.indexOf(name)))).stream())
                .toList();
    }

    boolean hasTooManyPatterns(Function<String, List<String>> values) {
        return variables().stream()
                        .distinct()
                        .mapToLong(name -> values.apply(name).size())
                        .reduce(1, LongMath::saturatedMultiply)
                > MAX_PATTERNS;
    }

    /** Returns a pattern; empty if a variable has no value or an empty one, so that the grant matches nothing. */
    Optional<Glob> toGlob(Function<String, Optional<String>> values) {
        List<String> parts = new ArrayList<>();
        StringBuilder part = new StringBuilder();
        for (Piece piece : pieces) {
            switch (piece) {
                case Piece.Star _ -> {
                    parts.add(part.toString());
                    part.setLength(0);
                }
                case Piece.Text(String text) -> part.append(text);
                case Piece.Variable(String name) -> {
                    String value = values.apply(name).orElse("");
                    // No name begins with a slash, but the path of a group does.
                    if (parts.isEmpty()
                            && part.isEmpty()
                            && name.startsWith(Principal.CLAIMS)
                            && value.startsWith("/")) {
                        value = value.substring(1);
                    }
                    if (value.isEmpty()) {
                        return Optional.empty();
                    }
                    part.append(value);
                }
            }
        }
        parts.add(part.toString());
        return Optional.of(new Glob(parts));
    }

    /** Resolves the variables of a template that has no stars; empty as with {@link #toGlob}. */
    Optional<String> resolve(Function<String, Optional<String>> values) {
        StringBuilder resolved = new StringBuilder();
        for (Piece piece : pieces) {
            String value = switch (piece) {
                case Piece.Text(String text) -> text;
                case Piece.Variable(String name) -> values.apply(name).orElse("");
                case Piece.Star _ -> throw new IllegalStateException("a name can't contain " + piece);
            };
            if (value.isEmpty()) {
                return Optional.empty();
            }
            resolved.append(value);
        }
        return Optional.of(resolved.toString());
    }

    /** Whether some values of the variables yield {@code name}. */
    boolean canProduce(String name) {
        return new NameTemplate(pieces.stream()
                        .map(piece -> piece instanceof Piece.Variable ? new Piece.Star() : piece)
                        .toList())
                .toGlob(_ -> Optional.empty())
                .orElseThrow()
                .matches(name);
    }

    /** Whether some values of the variables yield a name that the pattern matches. */
    boolean canMatch(String pattern) {
        int firstStar = pattern.indexOf('*');
        if (firstStar < 0) {
            return canProduce(pattern);
        }
        if (variables().isEmpty()) {
            return Glob.parse(pattern).matches(resolve(_ -> Optional.empty()).orElseThrow());
        }
        String begin = pieces.getFirst() instanceof Piece.Text(String text) ? text : "";
        String end = pieces.getLast() instanceof Piece.Text(String text) ? text : "";
        String wantedBegin = pattern.substring(0, firstStar);
        String wantedEnd = pattern.substring(pattern.lastIndexOf('*') + 1);
        return (begin.startsWith(wantedBegin) || wantedBegin.startsWith(begin))
                && (end.endsWith(wantedEnd) || wantedEnd.endsWith(end));
    }

    /** Returns a regular expression with a group for each star. */
    Pattern toCapturingPattern(String star) {
        return Pattern.compile(pieces.stream()
                .map(piece -> switch (piece) {
                    case Piece.Text(String text) -> Pattern.quote(text);
                    case Piece.Star _ -> "(" + star + ")";
                    case Piece.Variable _ -> throw new IllegalStateException("a pattern can't contain " + piece);
                })
                .collect(Collectors.joining()));
    }
}
