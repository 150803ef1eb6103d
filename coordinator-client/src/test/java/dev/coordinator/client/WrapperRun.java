package dev.coordinator.client;

import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** One sequence of steps on one client. It plays the node and the scheduler, and checks the rules for wrapped jobs. */
final class WrapperRun {

    /** Time passes in whole seconds, and a lease ends between two of them. */
    private static final int LEASE_SECONDS = 20;
    /** Limit of the wait for the role. */
    private static final int LIMIT_SECONDS = 10;
    /** After that time, no call waits. */
    private static final int START_SECONDS = 20;

    /** After that time, a stop must have caused a warning. A client may notice both a second late. */
    private static final int LONG_STOP_SECONDS = 12;

    private static final int MAX_ROUNDS = 40;

    private final WrapperDriver driver;
    private final List<String> trace = new ArrayList<>();
    private final List<Call> waiting = new ArrayList<>();
    private final List<Call> running = new ArrayList<>();
    private Optional<Request> unanswered = Optional.empty();
    private int now;
    private int calls;

    private boolean isSlow = true;
    private boolean isTaken;
    private boolean isDraining;
    private boolean knowsRole;
    private long epoch;
    /** The last second of the lease, as the client must see it. */
    private int leaseEnd = -1;

    private boolean mustStop;
    private int secondsOfStop;
    private boolean isStopReported;
    private boolean isUnelectable;
    private boolean isClosing;
    private boolean isClosed;
    /** A job has failed after an interrupt, so its children may still work. */
    private boolean hasOrphans;

    private record Request(boolean leaves, JsonObject body, int sent) {

        String field(String name, String absent) {
            return body.has(name) ? body.get(name).getAsString() : absent;
        }

        boolean holds(long epoch) {
            return field("holdingEpoch", "0").equals(Long.toString(epoch))
                    && field("release", "false").equals("false");
        }
    }

    private static final class Call {
        final String id;
        final String wrapper;
        final Optional<Call> caller;
        /** The calls that have led to this one, and then itself. A wrapper that comes again drops the others after it. */
        final List<Call> path;

        Call outermost = this;
        boolean isLate;
        boolean wasInterrupted;

        Call(int id, String wrapper, Optional<Call> caller) {
            this.id = Integer.toString(id);
            this.wrapper = wrapper;
            this.caller = caller;
            List<Call> callers = caller.map(each -> each.path).orElse(List.of());
            this.path = Stream.of(
                            callers.stream().takeWhile(each -> !hasWrapperOf(each)),
                            callers.stream().filter(this::hasWrapperOf),
                            Stream.of(this))
                    .flatMap(calls -> calls)
                    .toList();
        }

        boolean hasWrapperOf(Call other) {
            return wrapper.equals(other.wrapper);
        }

        /** Whether both are calls of the scheduler for the same job, and the other one has come first. */
        boolean follows(Call other) {
            return hasWrapperOf(other)
                    && caller.isEmpty()
                    && other.caller.isEmpty()
                    && Integer.parseInt(other.id) < Integer.parseInt(id);
        }
    }

    private WrapperRun(WrapperDriver driver) {
        this.driver = driver;
    }

    /** Performs the steps, and then a shutdown. The node is slow at first. */
    static void check(WrapperDriver driver, String name, String steps) {
        WrapperRun run = new WrapperRun(driver);
        try {
            run.perform("start");
            Stream.of(steps.split(" ", -1)).forEach(run::step);
            run.shutDown();
        } catch (AssertionError e) {
            throw new AssertionError(
                    name + ": " + e.getMessage() + "\n" + steps + "\n" + String.join("\n", run.trace), e);
        }
    }

    /** A step that is impossible at the moment does nothing, so every sequence is valid. */
    private void step(String step) {
        String argument = step.substring(step.indexOf('=') + 1);
        switch (step.replaceFirst("=.*", "")) {
            case "tick" -> call(argument, Optional.empty());
            case "inner" -> newest().ifPresent(caller -> call(argument, Optional.of(caller)));
            case "end", "fail" -> newest().ifPresent(call -> end(call, step));
            case "end-oldest" ->
                running.stream().filter(this::canAct).findFirst().ifPresent(call -> end(call, "end"));
            case "pass" -> pass(Integer.parseInt(argument));
            case "slow", "fast" -> isSlow = step.equals("slow");
            case "taken", "free" -> isTaken = step.equals("taken");
            case "switchover" -> isDraining = holdsLease();
            case "unelectable" -> {
                isUnelectable = true;
                mustStop = true;
                perform(step);
            }
            case "electable" -> {
                if (!holdsLease()) { // Only Java would cancel a stop.
                    isUnelectable = false;
                    perform(step);
                }
            }
            case "close" -> {
                if (!isClosing) {
                    isClosing = true;
                    mustStop = true;
                    perform(step);
                }
            }
            default -> throw new IllegalArgumentException(step);
        }
        serve();
    }

    private void shutDown() {
        step("fast");
        step("close");
        for (int left = running.size(); left > 0; left--) {
            step("end");
        }
        for (int i = 0; i < MAX_ROUNDS && !isClosed; i++) {
            pass(1);
        }
        require(isClosed && waiting.isEmpty(), "the shutdown doesn't end, although each call has");
    }

    private void pass(int seconds) {
        for (int i = 0; i < seconds; i++) {
            now++;
            perform("pass");
            serve();
            secondsOfStop = holdsLease() && mustStop ? secondsOfStop + 1 : 0;
            require(secondsOfStop < LONG_STOP_SECONDS || isStopReported, "a stop lasts in silence");
        }
    }

    private void call(String wrapper, Optional<Call> caller) {
        Call call = new Call(++calls, wrapper, caller);
        call.outermost = caller.map(each -> each.outermost)
                .filter(each -> mustStop || running.contains(each))
                .orElse(call);
        waiting.add(call);
        perform(caller.map(each -> "inner " + each.id).orElse("call") + " " + call.id + " " + wrapper);
        call.isLate = waiting.contains(call);
    }

    private void end(Call call, String how) {
        running.remove(call);
        boolean callerHandlesIt = call.caller.isPresent() && call.wrapper.equals("0");
        hasOrphans |= how.equals("fail") && call.outermost.wasInterrupted && !callerHandlesIt;
        perform(how + " " + call.id);
    }

    private Optional<Call> newest() {
        return running.stream().reduce((older, newer) -> newer);
    }

    private boolean canAct(Call call) {
        return driver.hasAsynchronousCalls()
                || running.stream().noneMatch(inner -> inner.caller.equals(Optional.of(call)));
    }

    private void serve() {
        for (int i = 0; !isSlow && unanswered.isPresent(); i++) {
            require(i < MAX_ROUNDS, "the client never pauses");
            Request request = unanswered.get();
            unanswered = Optional.empty();
            perform("respond " + (request.leaves() ? "{}" : response(request)));
        }
    }

    private JsonObject response(Request request) {
        knowsRole = true;
        boolean isElectable = request.field("electable", "true").equals("true");
        if (holdsLease()) {
            leaseEnd = request.sent() + LEASE_SECONDS;
        } else if (isElectable && !isTaken && request.holds(0)) {
            epoch++;
            leaseEnd = isUnelectable || isClosing ? -1 : request.sent() + LEASE_SECONDS;
            mustStop = false;
            secondsOfStop = 0;
            isStopReported = false;
            isDraining = false;
        }
        if (isDraining) {
            mustStop = true;
        }
        JsonObject response = new JsonObject();
        response.addProperty("role", !holdsLease() ? "ROLE_STANDBY" : isDraining ? "ROLE_DRAINING" : "ROLE_PRIMARY");
        response.addProperty("reason", "ROLE_REASON_UNSPECIFIED");
        response.addProperty("seq", request.field("seq", ""));
        response.addProperty("nonce", "0");
        response.addProperty("epoch", Long.toString(holdsLease() ? epoch : 0));
        response.addProperty("leaseValidMs", Integer.toString(holdsLease() ? LEASE_SECONDS * 1000 + 500 : 0));
        response.addProperty("nextCheckInMs", "3000");
        return response;
    }

    private boolean holdsLease() {
        return now <= leaseEnd;
    }

    private void perform(String command) {
        trace.add(now + " s: " + command);
        List<String> events = driver.perform(command);
        events.forEach(event -> trace.add("    " + event));
        Predicate<String> isLogged =
                text -> events.stream().anyMatch(event -> event.startsWith("warning") && event.contains(text));
        for (String event : events) {
            String[] words = event.split(" ", 3);
            switch (words[0]) {
                case "began" -> began(find(waiting, words[1]), Long.parseLong(words[2]));
                case "skipped" -> skipped(find(waiting, words[1]), isLogged.test("skips"));
                case "request" ->
                    requested(new Request(
                            words[1].endsWith(":leave"),
                            JsonParser.parseString(words[2]).getAsJsonObject(),
                            now));
                case "cancelled" ->
                    unanswered = unanswered.filter(
                            request -> !request.field("seq", "").equals(words[1]));
                case "interrupted" -> find(running, words[1]).outermost.wasInterrupted |= holdsLease();
                case "closed" -> closed(isLogged.test("until the lease expires"));
                case "warning" -> isStopReported |= event.contains("has had to stop") && event.contains("the job ");
                default -> throw new AssertionError("unknown event " + event);
            }
        }
        require(waiting.stream().allMatch(this::mayWait), "a call waits too long");
        require(!holdsLease() || !mustStop || !running.isEmpty(), "a stop doesn't end, although each call has");
    }

    private void began(Call call, long inEpoch) {
        waiting.remove(call);
        require(holdsLease() && inEpoch == epoch, "a run begins without a lease");
        require(!mustStop || isPartOfRun(call), "a call holds off the stop");
        require(!isBehindLateCall(call), "a call overtakes or overlaps one that has waited");
        running.add(call);
    }

    private void skipped(Call call, boolean isLogged) {
        waiting.remove(call);
        require(!holdsLease() || (mustStop && !isPartOfRun(call)), "a primary skips a call without a request to stop");
        require(knowsRole || isClosing || now >= LIMIT_SECONDS, "a call is skipped before the role is known");
        require(isLogged || call.caller.isEmpty(), "an inner call is refused in silence");
    }

    /** A call waits for the role, or behind a call that has waited. */
    private boolean mayWait(Call call) {
        return knowsRole ? holdsLease() && !mustStop && isBehindLateCall(call) : now <= LIMIT_SECONDS;
    }

    private boolean isBehindLateCall(Call call) {
        return now < START_SECONDS
                && Stream.concat(waiting.stream(), running.stream())
                        .anyMatch(other -> other.isLate && call.follows(other));
    }

    private void requested(Request request) {
        unanswered = Optional.of(request);
        if (holdsLease() && !request.holds(epoch)) {
            require(running.isEmpty(), "the lease is released during a run");
            require(!hasOrphans, "the lease is released after an interrupted job has failed");
            require(mustStop, "the lease is released without a cause");
            leaseEnd = -1;
        }
    }

    private void closed(boolean isLogged) {
        boolean mayStillWork = hasOrphans || running.stream().anyMatch(call -> call.wasInterrupted);
        require(!holdsLease() || (mayStillWork && isLogged), "the shutdown keeps the lease without a logged cause");
        isClosed = true;
        leaseEnd = -1;
        unanswered = Optional.empty();
    }

    private boolean isPartOfRun(Call call) {
        return running.contains(call.outermost)
                || (call.caller.isPresent()
                        && call.path.stream()
                                .filter(each -> each.hasWrapperOf(call) && !each.equals(call))
                                .allMatch(running::contains));
    }

    private static Call find(List<Call> calls, String id) {
        return calls.stream()
                .filter(call -> call.id.equals(id))
                .findFirst()
                .orElseThrow(() -> new AssertionError("unexpected event of call " + id));
    }

    private static void require(boolean condition, String fault) {
        if (!condition) {
            throw new AssertionError(fault);
        }
    }
}
