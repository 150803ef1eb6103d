package dev.coordinator.system.breadth;

import dev.coordinator.system.jobs.ScheduledJob;
import java.time.LocalTime;
import java.time.ZoneOffset;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Names and values that a seed draws, so that the product can't be tuned to them. */
final class DrawnInputs {

    private final Random random;

    DrawnInputs(long seed) {
        this.random = new Random(seed);
    }

    int below(int bound) {
        return random.nextInt(bound);
    }

    String letters(int length) {
        return random.ints(length, 'a', 'z' + 1).mapToObj(Character::toString).collect(Collectors.joining());
    }

    /** Different words of 4 to 16 letters. */
    List<String> words(int count) {
        return Stream.generate(() -> letters(4 + below(13)))
                .distinct()
                .limit(count)
                .toList();
    }

    /** Different names like {@code PREFIX/team/service}, in no order. */
    List<String> pools(String prefix, int count) {
        List<String> teams = words(1 + count / 50);
        return words(count).stream()
                .map(service -> prefix + "/" + teams.get(below(teams.size())) + "/" + service)
                .toList();
    }

    /** Daily jobs, none of which is due within the next hour. */
    List<ScheduledJob> idleJobs(int count) {
        int hour = LocalTime.now(ZoneOffset.UTC).getHour();
        return words(count).stream()
                .map(name -> ScheduledJob.brief(name, below(60) + " " + (hour + 2 + below(21)) % 24 + " * * * UTC"))
                .toList();
    }

    Map<String, String> values(int count, int length) {
        List<String> names = words(count);
        return IntStream.range(0, count).boxed().collect(Collectors.toMap(names::get, any -> letters(length)));
    }
}
