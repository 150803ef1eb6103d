package dev.coordinator.server;

import java.util.Optional;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;

/** The part of a test class that runs in the first tier. */
final class FirstTierSource {

    private static final Pattern FULL_TIER_CLASS = Pattern.compile("\n(@FullTier\\(|@Tag\\(\"full\"\\))");

    /** A method ends with the brace that the formatter indents like its first line. */
    private static final Pattern FULL_TIER_METHOD = Pattern.compile("(?s)\n( +)(?:@[^\n]*\n\\1)*@FullTier\\(.*?\n\\1}");

    private static final Pattern PRIVATE_METHOD = Pattern.compile("(?s)\n( +)private [^\n(=]* ([a-z]\\w*)\\(.*?\n\\1}");

    private FirstTierSource() {}

    /**
     * Returns the class without its methods of the full tier, and without the private methods that only these call.
     * The lines keep their numbers. Empty for a source that is no test class of the first tier.
     */
    static Optional<JavaSource> of(JavaSource source) {
        String text = source.text();
        if (!source.isTest()
                || !source.path().endsWith("Test.java")
                || FULL_TIER_CLASS.matcher(text).find()) {
            return Optional.empty();
        }
        if (!text.contains("@FullTier(")) {
            return Optional.of(source);
        }
        String tests = FULL_TIER_METHOD.matcher(text).replaceAll(FirstTierSource::blanked);
        return Optional.of(new JavaSource(source.path(), withoutUnusedMethods(tests)));
    }

    private static String withoutUnusedMethods(String text) {
        return PRIVATE_METHOD
                .matcher(text)
                .results()
                .filter(method -> !isUsed(method.group(2), text.replace(method.group(), "")))
                .findFirst()
                .map(unused -> withoutUnusedMethods(text.replace(unused.group(), blanked(unused))))
                .orElse(text);
    }

    private static boolean isUsed(String method, String text) {
        return text.contains(method + "(") || text.contains("::" + method) || text.contains('"' + method + '"');
    }

    private static String blanked(MatchResult match) {
        return match.group().replaceAll("[^\n]", "");
    }
}
