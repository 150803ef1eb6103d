package dev.coordinator.lease.scenario;

import dev.coordinator.lease.Command;
import dev.coordinator.lease.InstanceId;
import dev.coordinator.lease.Operation;
import dev.coordinator.lease.PoolName;
import dev.coordinator.lease.Requester;
import dev.coordinator.lease.RulesVersion;
import dev.coordinator.lease.SettingsOverrides;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;

/** Parser of operations; the last clause may give a reason. */
final class ScenarioOperation {

    static final String NAME = "operator";

    private ScenarioOperation() {}

    static Command command(PoolName pool, TokenReader first, List<TokenReader> more) {
        List<TokenReader> clauses = new ArrayList<>(more);
        Requester requester = new Requester(NAME, comment(clauses));
        if (first.accept("sets")) {
            SettingsOverrides change = Setting.of(first);
            for (TokenReader clause : clauses) {
                change = Setting.of(clause).over(change);
            }
            return new Command.SetPoolSettings(pool, change, requester);
        }
        if (!clauses.isEmpty()) {
            throw clauses.get(0).unknown();
        }
        if (first.accept("finalizes")) {
            first.end();
            return new Command.RaiseRules(RulesVersion.of(RulesVersion.latestNumber()));
        }
        boolean clears = first.accept("clears");
        if (clears || first.accept("writes")) {
            return new Command.UpdateCheckpoints(pool, ScenarioCheckIn.checkpoints(first), clears, requester);
        }
        Operation operation = operation(first);
        first.end();
        return new Command.Operate(pool, operation, requester);
    }

    private static String comment(List<TokenReader> clauses) {
        boolean isThere = !clauses.isEmpty() && clauses.get(clauses.size() - 1).accept("because");
        return isThere ? clauses.remove(clauses.size() - 1).rest() : "";
    }

    private static Operation operation(TokenReader tokenReader) {
        if (tokenReader.accept("hands", "over")) {
            Optional<InstanceId> to = to(tokenReader);
            return tokenReader.accept("at")
                    ? new Operation.Schedule(to, tokenReader.span("a time"))
                    : new Operation.Switchover(to);
        }
        if (tokenReader.accept("cancels")) {
            return new Operation.Unschedule();
        }
        if (tokenReader.accept("fails", "over")) {
            Optional<InstanceId> to = to(tokenReader);
            boolean unsafeNow = tokenReader.accept("unsafe", "now");
            return new Operation.Failover(
                    to,
                    unsafeNow,
                    tokenReader.accept("from")
                            ? OptionalLong.of(tokenReader.number("an epoch"))
                            : OptionalLong.empty());
        }
        if (tokenReader.accept("calls", "off")) {
            return new Operation.CallOff();
        }
        if (tokenReader.accept("pauses")) {
            return new Operation.Pause(forSpan(tokenReader));
        }
        if (tokenReader.accept("resumes")) {
            return new Operation.Resume();
        }
        if (tokenReader.accept("cordons")) {
            return new Operation.Cordon(instance(tokenReader), forSpan(tokenReader));
        }
        if (tokenReader.accept("uncordons")) {
            return new Operation.Uncordon(instance(tokenReader));
        }
        if (tokenReader.accept("evicts")) {
            return new Operation.Evict(
                    instance(tokenReader),
                    tokenReader.accept("run")
                            ? Optional.of(ScenarioRoles.run(tokenReader, tokenReader.take("a run")))
                            : Optional.empty());
        }
        if (tokenReader.accept("deletes")) {
            return new Operation.Delete();
        }
        throw tokenReader.unknown();
    }

    private static Optional<InstanceId> to(TokenReader tokenReader) {
        return tokenReader.accept("to") ? Optional.of(instance(tokenReader)) : Optional.empty();
    }

    private static InstanceId instance(TokenReader tokenReader) {
        return ScenarioRoles.id(tokenReader, tokenReader.take("an instance"));
    }

    private static OptionalLong forSpan(TokenReader tokenReader) {
        return tokenReader.accept("for") ? OptionalLong.of(tokenReader.span("how long")) : OptionalLong.empty();
    }

    /** One setting from a clause. */
    private static final class Setting {

        private static final OptionalLong NONE = OptionalLong.empty();
        private static final OptionalInt ZERO = OptionalInt.empty();
        private static final Optional<Boolean> UNSET = Optional.empty();

        static SettingsOverrides of(TokenReader clause) {
            SettingsOverrides change;
            if (clause.accept("candidates")) {
                OptionalInt candidates = OptionalInt.of((int) clause.number("how many"));
                change = new SettingsOverrides(NONE, NONE, NONE, NONE, NONE, candidates, NONE, NONE, UNSET, NONE);
            } else if (clause.accept("failback", "on")) {
                change = new SettingsOverrides(NONE, NONE, NONE, NONE, NONE, ZERO, NONE, NONE, Optional.of(true), NONE);
            } else if (clause.accept("failback", "off")) {
                change =
                        new SettingsOverrides(NONE, NONE, NONE, NONE, NONE, ZERO, NONE, NONE, Optional.of(false), NONE);
            } else {
                change = time(clause);
            }
            clause.end();
            return change;
        }

        private static SettingsOverrides time(TokenReader clause) {
            if (clause.accept("interval")) {
                return new SettingsOverrides(span(clause), NONE, NONE, NONE, NONE, ZERO, NONE, NONE, UNSET, NONE);
            }
            if (clause.accept("ttl")) {
                return new SettingsOverrides(NONE, span(clause), NONE, NONE, NONE, ZERO, NONE, NONE, UNSET, NONE);
            }
            if (clause.accept("margin")) {
                return new SettingsOverrides(NONE, NONE, span(clause), NONE, NONE, ZERO, NONE, NONE, UNSET, NONE);
            }
            if (clause.accept("retention")) {
                return new SettingsOverrides(NONE, NONE, NONE, span(clause), NONE, ZERO, NONE, NONE, UNSET, NONE);
            }
            if (clause.accept("flap", "window")) {
                return new SettingsOverrides(NONE, NONE, NONE, NONE, span(clause), ZERO, NONE, NONE, UNSET, NONE);
            }
            if (clause.accept("wait")) {
                return new SettingsOverrides(NONE, NONE, NONE, NONE, NONE, ZERO, span(clause), NONE, UNSET, NONE);
            }
            if (clause.accept("drain", "timeout")) {
                return new SettingsOverrides(NONE, NONE, NONE, NONE, NONE, ZERO, NONE, span(clause), UNSET, NONE);
            }
            if (clause.accept("hold", "down")) {
                return new SettingsOverrides(NONE, NONE, NONE, NONE, NONE, ZERO, NONE, NONE, UNSET, span(clause));
            }
            throw clause.unknown();
        }

        private static OptionalLong span(TokenReader clause) {
            return OptionalLong.of(clause.span("a setting"));
        }
    }
}
