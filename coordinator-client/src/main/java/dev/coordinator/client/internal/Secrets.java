package dev.coordinator.client.internal;

import java.util.regex.Pattern;

/**
 * Detector of tokens and keys in a setting that should have held a path or an address. Messages quote such settings,
 * and are logged.
 */
public final class Secrets {

    /** What a message shows in place of a secret. */
    public static final String HIDDEN = "(a token or key, not shown)";

    /** A token of coordctl, a JWT, or a private key up to its last line. */
    private static final Pattern SECRET = Pattern.compile("coord_[\\w-]{32,}+|eyJ[\\w-]{8,}+\\.[\\w-]{8,}+\\.[\\w-]*+"
            + "|(?s:-----BEGIN [A-Z ]*PRIVATE KEY-----.*?(?:-----END [A-Z ]*PRIVATE KEY-----|\\z))");

    private Secrets() {}

    public static boolean areIn(String text) {
        return SECRET.matcher(text).find();
    }

    /** Returns the text with {@link #HIDDEN} in place of each token and key. */
    public static String hide(String text) {
        return SECRET.matcher(text).replaceAll(HIDDEN);
    }
}
