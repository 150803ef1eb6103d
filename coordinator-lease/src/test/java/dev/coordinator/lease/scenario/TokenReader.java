package dev.coordinator.lease.scenario;

import java.util.List;

/** Reader of the words in one part of a step. Errors name the place. */
final class TokenReader {

    private final LinePosition linePosition;
    private final String text;
    private final List<String> words;
    private int next;

    TokenReader(LinePosition linePosition, String text) {
        this.linePosition = linePosition;
        this.text = text.strip();
        this.words = this.text.isEmpty() ? List.of() : List.of(this.text.split("\\s+"));
    }

    /** Skips all of these words, or none. */
    boolean accept(String... expected) {
        if (next + expected.length > words.size()
                || !words.subList(next, next + expected.length).equals(List.of(expected))) {
            return false;
        }
        next += expected.length;
        return true;
    }

    boolean isAtEnd() {
        return next == words.size();
    }

    String take(String what) {
        if (isAtEnd()) {
            throw linePosition.complaint("\"" + text + "\" ends where " + what + " is expected");
        }
        return words.get(next++);
    }

    long number(String what) {
        String word = take(what);
        try {
            return Long.parseLong(word);
        } catch (NumberFormatException e) {
            throw linePosition.complaint(what + " is a number, not \"" + word + "\"");
        }
    }

    long span(String what) {
        String word = take(what);
        try {
            return ScenarioDuration.millis(word);
        } catch (IllegalArgumentException e) {
            throw linePosition.complaint(what + ": " + e.getMessage());
        }
    }

    String rest() {
        String rest = String.join(" ", words.subList(next, words.size()));
        next = words.size();
        return rest;
    }

    void end() {
        if (!isAtEnd()) {
            throw unknown();
        }
    }

    /** Error for an unexpected word. */
    ScenarioSyntaxException unknown() {
        return linePosition.complaint(
                isAtEnd()
                        ? "\"" + text + "\" ends too early"
                        : "unknown word \"" + words.get(next) + "\" in \"" + text + '"');
    }

    ScenarioSyntaxException complaint(String what) {
        return linePosition.complaint(what);
    }
}
