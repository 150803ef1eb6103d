package dev.coordinator.system.compatibility;

import java.util.List;

/**
 * Script that judges a program from outside, by what it prints and by what the cluster shows.
 *
 * @param rules the rules that it tests, or whose opposite it tests: the healthy program that a rule could hit
 * @param isSlow whether it waits for a timeout of the product, and so belongs to the stage "integration"
 */
record WorkTrial(String expectation, List<WorkRule> rules, boolean isSlow, Script script) {

    interface Script {
        void run(WorkStage stage) throws Exception;
    }

    static WorkTrial of(String expectation, Script script, WorkRule... rules) {
        return new WorkTrial(expectation, List.of(rules), false, script);
    }

    WorkTrial slow() {
        return new WorkTrial(expectation, rules, true, script);
    }
}
