package dev.coordinator.server.auth;

import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;

/**
 * Principal: the name that grants and the audit log use for a caller.
 *
 * @param name without blanks, so that text that follows it on a log line can't be mistaken for a part of it
 * @param claims values of the claims of a signed token that the grants refer to, by their variables
 */
record Principal(String name, Map<String, List<String>> claims) {

    static final String NAME_FORMAT = "1 to 128 characters of [A-Za-z0-9._@:/+=|~-], not a single dash";

    /** The audit log writes a single dash for an unknown caller. */
    private static final Pattern NAME = Pattern.compile("(?!-$)[A-Za-z0-9._@:/+=|~-]{1,128}");

    static final String CLAIMS = "claims.";

    Principal {
        claims = Map.copyOf(claims);
    }

    static Principal named(String name) {
        return new Principal(name, Map.of());
    }

    static boolean isName(String text) {
        return NAME.matcher(text).matches();
    }

    /** Returns the values of {@code ${name}} or {@code ${claims.x}}. */
    List<String> variableValues(String variable) {
        return variable.equals("name") ? List.of(name) : claims.getOrDefault(variable, List.of());
    }
}
