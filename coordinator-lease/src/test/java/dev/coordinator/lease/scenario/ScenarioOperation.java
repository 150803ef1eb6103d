package dev.coordinator.lease.scenario;

import dev.coordinator.lease.Command;
import dev.coordinator.lease.InstanceId;
import dev.coordinator.lease.JobOrders;
import dev.coordinator.lease.Operation;
import dev.coordinator.lease.PolicyChange;
import dev.coordinator.lease.PoolName;
import dev.coordinator.lease.PoolSetting;
import dev.coordinator.lease.Precondition;
import dev.coordinator.lease.Requester;
import dev.coordinator.lease.RulesVersion;
import dev.coordinator.lease.SettingsOverrides;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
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
            long version = first.accept("version") ? first.number("a version") : RulesVersion.latestNumber();
            first.end();
            return new Command.RaiseRules(RulesVersion.of((int) version));
        }
        Optional<PolicyChange> policyChange = policyChange(first);
        if (policyChange.isPresent()) {
            first.end();
            return new Command.ChangePolicy(policyChange.get(), requester);
        }
        boolean clears = first.accept("clears");
        if (clears || first.accept("writes")) {
            return new Command.UpdateCheckpoints(pool, ScenarioCheckIn.checkpoints(first), clears, requester);
        }
        Optional<Precondition> precondition = precondition(first);
        Operation operation = operation(first);
        first.end();
        return new Command.Operate(pool, operation, requester, precondition);
    }

    private static Optional<Precondition> precondition(TokenReader tokenReader) {
        if (!tokenReader.accept("expecting", "epoch")) {
            return Optional.empty();
        }
        long epoch = tokenReader.number("an epoch");
        return Optional.of(new Precondition(
                epoch,
                tokenReader.accept("then") ? Optional.of(instance(tokenReader).value()) : Optional.empty(),
                tokenReader.accept("and", "no", "action") ? OptionalLong.of(0) : OptionalLong.empty()));
    }

    private static Optional<PolicyChange> policyChange(TokenReader tokenReader) {
        if (tokenReader.accept("prefers", "no", "site")) {
            return Optional.of(new PolicyChange.ClearSitePreferences(prefix(tokenReader)));
        }
        if (tokenReader.accept("prefers")) {
            String site = tokenReader.take("a site");
            return Optional.of(new PolicyChange.PreferSite(prefix(tokenReader), site));
        }
        if (tokenReader.accept("caps", "ttl")) {
            return Optional.of(new PolicyChange.CapTtl(tokenReader.span("a cap")));
        }
        if (tokenReader.accept("confirms", "cap")) {
            return Optional.of(new PolicyChange.ConfirmTtlCap(tokenReader.span("a cap")));
        }
        return Optional.empty();
    }

    private static String prefix(TokenReader tokenReader) {
        return tokenReader.accept("for") ? tokenReader.take("a prefix") : "";
    }

    private static String comment(List<TokenReader> clauses) {
        boolean isThere = !clauses.isEmpty() && clauses.get(clauses.size() - 1).accept("because");
        return isThere ? clauses.remove(clauses.size() - 1).rest() : "";
    }

    private static Operation operation(TokenReader tokenReader) {
        if (tokenReader.accept("hands", "over")) {
            Optional<InstanceId> to = to(tokenReader);
            return tokenReader.accept("at")
                    ? new Operation.ScheduleSwitchover(to, tokenReader.span("a time"))
                    : new Operation.Switchover(to, tokenReader.accept("interrupting", "jobs"));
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
                    tokenReader.accept("incarnation")
                            ? Optional.of(ScenarioRoles.incarnation(tokenReader, tokenReader.take("an incarnation")))
                            : Optional.empty());
        }
        if (tokenReader.accept("holds", "jobs")) {
            return new Operation.HoldJobs();
        }
        if (tokenReader.accept("stops")) {
            return new Operation.StopRun(
                    new JobOrders.RunId(tokenReader.take("a job"), tokenReader.number("a due time")));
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

        static SettingsOverrides of(TokenReader clause) {
            SettingsOverrides change;
            if (clause.accept("candidates")) {
                change = SettingsOverrides.NONE.with(PoolSetting.MIN_CANDIDATES, clause.number("how many"));
            } else if (clause.accept("failback", "on")) {
                change = SettingsOverrides.NONE.with(PoolSetting.FAILBACK, 1);
            } else if (clause.accept("failback", "off")) {
                change = SettingsOverrides.NONE.with(PoolSetting.FAILBACK, 0);
            } else {
                change = time(clause);
            }
            clause.end();
            return change;
        }

        private static SettingsOverrides time(TokenReader clause) {
            if (clause.accept("interval")) {
                return SettingsOverrides.NONE.with(PoolSetting.CHECK_IN_INTERVAL, span(clause));
            }
            if (clause.accept("ttl")) {
                return SettingsOverrides.NONE.with(PoolSetting.LEASE_TTL, span(clause));
            }
            if (clause.accept("margin")) {
                return SettingsOverrides.NONE.with(PoolSetting.SAFETY_MARGIN, span(clause));
            }
            if (clause.accept("retention")) {
                return SettingsOverrides.NONE.with(PoolSetting.RETENTION, span(clause));
            }
            if (clause.accept("flap", "window")) {
                return SettingsOverrides.NONE.with(PoolSetting.FLAP_WINDOW, span(clause));
            }
            if (clause.accept("wait")) {
                return SettingsOverrides.NONE.with(PoolSetting.BOOTSTRAP_WAIT, span(clause));
            }
            if (clause.accept("drain", "timeout")) {
                return SettingsOverrides.NONE.with(PoolSetting.DRAIN_TIMEOUT, span(clause));
            }
            if (clause.accept("hold", "down")) {
                return SettingsOverrides.NONE.with(PoolSetting.HOLD_DOWN, span(clause));
            }
            throw clause.unknown();
        }

        private static long span(TokenReader clause) {
            return clause.span("a setting");
        }
    }
}
