package dev.coordinator.system.compatibility;

import static dev.coordinator.system.compatibility.ProgramLanguage.GO;
import static dev.coordinator.system.compatibility.ProgramLanguage.JAVA;
import static dev.coordinator.system.compatibility.ProgramLanguage.NODE;
import static dev.coordinator.system.compatibility.ProgramLanguage.PYTHON;
import static dev.coordinator.system.compatibility.ProgramLanguage.SPRING;
import static dev.coordinator.system.compatibility.ProgramLanguage.SPRING_WITH_BROKER;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.function.Consumer;

/** Program in {@code src/test/programs}, and what its author expects of it. */
record Situation(
        String program,
        String expectation,
        List<ProgramLanguage> languages,
        NodeStart node,
        Consumer<ProgramOutput> check) {

    private static final List<ProgramLanguage> LIBRARIES = List.of(JAVA, PYTHON, NODE, GO);

    /** The longest first, so that the others run while they wait. */
    static final List<Situation> ALL = List.of(
            of("endless-listener", "a daily job runs beside a listener that never returns", SPRING, has("ran daily")),
            of(
                    "slow-listener",
                    "the first run follows a listener of 12 s",
                    SPRING,
                    has("listener returned", "ran daily")),
            of(
                    "slow-bean-alone",
                    "with `coordinator.enabled=false`, a scheduled run follows a bean of 12 s",
                    SPRING,
                    has("bean started", "ran daily")),
            of("endless-loop", "a warning names the job that holds up a stop", SPRING, Situation::longStopIsVisible),
            of("refresh-awaits-grant", "a listener of the refresh can wait for the grant", SPRING, has("granted true")),
            of("server-after-loop", "no second instance works beside it", PYTHON, lacks("second instance works")),
            of("ready-after-refresh", "a bean starts after the listeners of the refresh", SPRING, has("consumes")),
            of("ready-after-refresh-alone", "the same with `coordinator.enabled=false`", SPRING, has("consumes")),
            of(
                    "first-calls",
                    "runners and guarded runs follow the beans and listeners",
                    SPRING,
                    Situation::firstCallsFollowPreparation),
            of(
                    "call-in-refresh",
                    "a listener of the refresh can call a guarded method",
                    SPRING,
                    has("ran refresh", "bean started", "listener returned")),
            of("late-node", "a runner's call runs if the node starts a little later", SPRING, has("ran runner"))
                    .with(NodeStart.AFTER_REFUSAL),
            of(
                            "late-node-question",
                            "and its `isPrimary()` is true, after the beans",
                            SPRING,
                            has("bean started", "primary true"))
                    .with(NodeStart.AFTER_REFUSAL),
            of("restart", "a call right after a restart of the context runs", SPRING, has("ran test")),
            of(
                            "several-jobs",
                            "three daily jobs wait for a slow node, and then run at the same time",
                            LIBRARIES,
                            output -> assertThat(output.events())
                                    .contains("ran invoices", "ran reminders", "ran cleanup"))
                    .with(NodeStart.AFTER_THREE_CALLS),
            of("jms-registry", "a bean starts the registry of JMS listeners", SPRING_WITH_BROKER, has("a began 1")),
            of("kafka-registry", "a listener of the grant starts that of Kafka", SPRING_WITH_BROKER, has("a began 1")),
            of(
                    "jms-registry-and-call",
                    "also after a guarded call in a listener of the refresh",
                    SPRING_WITH_BROKER,
                    has("loaded", "a began 1")),
            of("kafka-registry-and-call", "the same with Kafka", SPRING_WITH_BROKER, has("loaded", "a began 1")),
            of(
                    "jms-handover",
                    "the guide's listener finishes its message first",
                    SPRING_WITH_BROKER,
                    Situation::messageEndsFirst),
            of("jms-shutdown", "the same at a shutdown", SPRING_WITH_BROKER, Situation::messageEndsFirst),
            of(
                    "kafka-handover",
                    "the guide's listener finishes its message first",
                    SPRING_WITH_BROKER,
                    Situation::messageEndsFirst),
            of("kafka-shutdown", "the same at a shutdown", SPRING_WITH_BROKER, Situation::messageEndsFirst));

    /** When the program reaches the node. */
    enum NodeStart {
        AT_ONCE(0, false),
        AFTER_THREE_CALLS(3, false),
        AFTER_REFUSAL(1, true);

        /** The number of events {@code called} that come first. */
        final int calls;
        /** Whether the node refuses connections until then. Otherwise it is silent. */
        final boolean refuses;

        NodeStart(int calls, boolean refuses) {
            this.calls = calls;
            this.refuses = refuses;
        }
    }

    private static Situation of(
            String program, String expectation, ProgramLanguage language, Consumer<ProgramOutput> check) {
        return of(program, expectation, List.of(language), check);
    }

    private static Situation of(
            String program, String expectation, List<ProgramLanguage> languages, Consumer<ProgramOutput> check) {
        return new Situation(program, expectation, languages, NodeStart.AT_ONCE, check);
    }

    private Situation with(NodeStart start) {
        return new Situation(program, expectation, languages, start, check);
    }

    private static Consumer<ProgramOutput> has(String... eventsInOrder) {
        return output -> assertThat(output.events()).containsSubsequence(eventsInOrder);
    }

    private static Consumer<ProgramOutput> lacks(String event) {
        return output -> assertThat(output.events()).doesNotContain(event);
    }

    private static void longStopIsVisible(ProgramOutput output) {
        assertThat(output.events()).contains("loop gave up");
        assertThat(output.text().substring(0, output.text().indexOf("loop gave up")))
                .containsPattern("has had to stop for 10 s, but waits for .*[Dd]rain")
                .doesNotContain("has stopped after");
    }

    private static void firstCallsFollowPreparation(ProgramOutput output) {
        for (String run : List.of("ran runner", "ran once", "ran daily")) {
            has("bean started", "listener returned", run).accept(output);
        }
    }

    private static void messageEndsFirst(ProgramOutput output) {
        assertThat(output.events())
                .containsSubsequence("a began 1", "a ended 1", "primary b", "b began 2")
                .doesNotContain("a began 2", "b began 1");
    }
}
