package dev.coordinator.command.text;

import dev.coordinator.v1.Change;
import dev.coordinator.v1.Severity;

/** Styles of text on a terminal, by meaning. */
public enum Style {
    PLAIN(""),
    HEADING("1"),
    GOOD("32"),
    WARNING("33"),
    BAD("31");

    private final String code;

    Style(String code) {
        this.code = code;
    }

    /** The style of what a node reports. */
    public static Style of(Severity severity) {
        return switch (severity) {
            case SEVERITY_GOOD -> GOOD;
            case SEVERITY_WARNING -> WARNING;
            case SEVERITY_PROBLEM -> BAD;
            case SEVERITY_INFO, SEVERITY_UNSPECIFIED, UNRECOGNIZED -> PLAIN;
        };
    }

    /** The style of a change. A planned handover is no alarm, and the end of an outage is no success. */
    public static Style of(Change change) {
        Style style = of(change.getSeverity());
        if (style == GOOD) {
            return change.getOutageMs() > 0 ? WARNING : GOOD;
        }
        return change.getPlanned() ? PLAIN : style;
    }

    String on(String text) {
        return code.isEmpty() || text.isBlank() ? text : "\u001b[" + code + "m" + text + "\u001b[0m";
    }
}
