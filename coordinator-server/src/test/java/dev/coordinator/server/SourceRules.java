package dev.coordinator.server;

import static java.util.stream.Collectors.toSet;

import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Source rules that no compiler checks. Each examines one file, or all of them, and returns its violations. */
final class SourceRules {

    private static final Pattern JAVADOC_FIRST = Pattern.compile("\\A\\s*/\\*\\*.*?\\w.*?\\*/", Pattern.DOTALL);
    private static final Pattern NULL_MARKED = Pattern.compile("^@NullMarked$");
    private static final Pattern UNFINISHED = Pattern.compile("\\b(?:TO[D]O|FIX[M]E|XX[X])\\b");
    private static final Pattern SLEEP = Pattern.compile("\\bThread\\.sleep\\b|\\.SECONDS\\.sleep\\b");
    private static final Pattern DISABLED = Pattern.compile("@Disable[d](?:\\b|[A-Z])");
    private static final Pattern ONE_MACHINE = Pattern.compile("(?<![\\w.:}/])/(?:work|root|home|Users)/");

    private SourceRules() {}

    /** Applies to production code only, because packages of tests have the same names. */
    static Stream<String> describedPackages(List<JavaSource> sources) {
        Set<String> described = sources.stream()
                .filter(JavaSource::isPackageInfo)
                .map(JavaSource::folder)
                .collect(toSet());
        Stream<String> missing = sources.stream()
                .filter(source -> !source.isTest())
                .map(JavaSource::folder)
                .distinct()
                // The tools of a build are compiled with the main code, into its packages.
                .filter(folder -> !described.contains(folder.replace("/src/build/", "/src/main/")))
                .map(folder -> folder + "/package-info.java:1: is missing");
        Stream<String> lacking = sources.stream()
                .filter(source -> !source.isTest() && source.isPackageInfo())
                .flatMap(SourceRules::describedPackage);
        return Stream.concat(missing, lacking);
    }

    static Stream<String> finished(JavaSource source) {
        return matches(source, UNFINISHED, "finish it, or describe it where plans are kept");
    }

    static Stream<String> noAbsolutePath(JavaSource source) {
        return matches(source, ONE_MACHINE, "a path that exists on one machine only");
    }

    /** The programs that a test starts are applications. Their work takes real time. */
    static Stream<String> noSleepInTests(JavaSource source) {
        return source.isTest() && !source.path().contains("/src/test/programs/")
                ? matches(source, SLEEP, "a test waits for a condition or drives time")
                : Stream.of();
    }

    static Stream<String> noDisabledTest(JavaSource source) {
        return matches(source, DISABLED, "a test runs or is deleted");
    }

    private static Stream<String> describedPackage(JavaSource source) {
        return Stream.concat(
                JAVADOC_FIRST.matcher(source.text()).find()
                        ? Stream.of()
                        : Stream.of(at(source, 1) + "the package has no Javadoc"),
                source.linesWith(NULL_MARKED).isEmpty()
                        ? Stream.of(at(source, 1) + "the package is not @NullMarked")
                        : Stream.of());
    }

    private static Stream<String> matches(JavaSource source, Pattern pattern, String what) {
        return source.linesWith(pattern).stream().map(line -> at(source, line) + what);
    }

    private static String at(JavaSource source, int line) {
        return source.path() + ":" + line + ": ";
    }
}
