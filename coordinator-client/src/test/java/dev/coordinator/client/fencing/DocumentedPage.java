package dev.coordinator.client.fencing;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Documentation page whose code blocks are copies of source regions.
 *
 * <p>{@code <!-- SqlFence.java: fence -->} on the line before a block names the region. Blocks of the language "text"
 * or without one are prose.
 */
record DocumentedPage(List<Block> blocks) {

    private static final Pattern BLOCK =
            Pattern.compile("^(?:<!-- (\\S+: \\S+) -->\\n)?```(\\w*)\\n(.*?)^```$", Pattern.DOTALL | Pattern.MULTILINE);
    private static final Pattern REGION = Pattern.compile(
            "^ *(?://|--) region (\\S+)\\n(.*?)^ *(?://|--) endregion$", Pattern.DOTALL | Pattern.MULTILINE);

    /** Code block with the name of its region and its first line. */
    record Block(Optional<String> region, String language, String code, int line) {

        boolean isCode() {
            return Set.of("java", "sql", "js").contains(language);
        }
    }

    static DocumentedPage of(String markdown) {
        List<Block> blocks = new ArrayList<>();
        Matcher matcher = BLOCK.matcher(markdown);
        while (matcher.find()) {
            int line = (int) markdown.substring(0, matcher.start()).lines().count() + 1;
            blocks.add(new Block(Optional.ofNullable(matcher.group(1)), matcher.group(2), matcher.group(3), line));
        }
        return new DocumentedPage(blocks);
    }

    /** Regions of a source file, by the names that pages use. */
    static Map<String, String> regions(String file, String source) {
        Map<String, String> regions = new TreeMap<>();
        Matcher matcher = REGION.matcher(source);
        while (matcher.find()) {
            regions.put(
                    file + ": " + matcher.group(1),
                    matcher.group(2).stripTrailing().stripIndent() + "\n");
        }
        return regions;
    }

    /** Returns the page with the current code of its regions. */
    static String update(String markdown, Map<String, String> regions) {
        return BLOCK.matcher(markdown)
                .replaceAll(block -> Matcher.quoteReplacement(
                        block.group(1) != null && regions.containsKey(block.group(1))
                                ? "<!-- " + block.group(1) + " -->\n```" + block.group(2) + "\n"
                                        + regions.get(block.group(1)) + "```"
                                : block.group()));
    }

    /** Returns the problems of the page. */
    List<String> problems(Map<String, String> regions) {
        List<String> problems = new ArrayList<>();
        Set<String> unused = new TreeSet<>(regions.keySet());
        for (Block block : blocks) {
            block.region().ifPresent(unused::remove);
            if (block.isCode()) {
                problem(block, regions).ifPresent(text -> problems.add("line " + block.line() + ": " + text));
            }
        }
        unused.forEach(region -> problems.add("the region " + region + " is not on the page"));
        return problems;
    }

    private static Optional<String> problem(Block block, Map<String, String> regions) {
        if (block.region().isEmpty()) {
            return Optional.of("say before the block which region it repeats: <!-- FILE: REGION -->");
        }
        String name = block.region().get();
        if (!regions.containsKey(name)) {
            return Optional.of("there is no region " + name + ", only " + regions.keySet());
        }
        String region = regions.get(name);
        return block.code().equals(region)
                ? Optional.empty()
                : Optional.of(
                        "the block differs from the region " + name + ", which is tested; write into it:\n" + region);
    }
}
