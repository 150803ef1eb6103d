/*
 * Library for LD_PRELOAD that gives a process clocks which drift and jump. SkewedClock.java writes the file that
 * SKEWED_CLOCK names: the number of changes, then the changes, oldest first.
 */
#include <dlfcn.h>
#include <fcntl.h>
#include <pthread.h>
#include <stdint.h>
#include <stdlib.h>
#include <sys/mman.h>
#include <sys/syscall.h>
#include <time.h>
#include <unistd.h>

#define SECOND 1000000000LL

/* Times are in nanoseconds. */
struct change {
    int64_t since; /* by the true monotonic clock */
    int64_t skew;  /* of both clocks at that time */
    int64_t parts_per_million;
    int64_t jump; /* of the wall clock */
};

static const struct {
    int64_t count;
    struct change changes[];
} *shared;

static int (*true_time)(clockid_t, struct timespec *);
static int (*true_wait)(pthread_cond_t *, pthread_mutex_t *, const struct timespec *);

__attribute__((constructor)) static void load(void) {
    true_time = dlsym(RTLD_NEXT, "clock_gettime");
    /* On x86-64, the unversioned name can be an obsolete implementation. */
    true_wait = dlvsym(RTLD_NEXT, "pthread_cond_timedwait", "GLIBC_2.3.2") ?: dlsym(RTLD_NEXT, "pthread_cond_timedwait");
    int file = open(getenv("SKEWED_CLOCK") ?: "", O_RDONLY);
    void *mapped = mmap(NULL, (size_t)lseek(file, 0, SEEK_END), PROT_READ, MAP_SHARED, file, 0);
    if (mapped == MAP_FAILED) {
        abort();
    }
    shared = mapped;
    close(file);
}

static int64_t nanos(const struct timespec *time) {
    return time->tv_sec * SECOND + time->tv_nsec;
}

static void add(struct timespec *time, int64_t amount) {
    int64_t sum = nanos(time) + amount;
    *time = sum < 0 ? (struct timespec){0} : (struct timespec){.tv_sec = sum / SECOND, .tv_nsec = sum % SECOND};
}

static int64_t ahead(int64_t monotonic, int is_wall) {
    for (int64_t i = __atomic_load_n(&shared->count, __ATOMIC_ACQUIRE) - 1; i >= 0; i--) {
        const struct change *change = &shared->changes[i];
        if (change->since <= monotonic) {
            int64_t drift = (int64_t)((__int128)(monotonic - change->since) * change->parts_per_million / 1000000);
            return change->skew + drift + (is_wall ? change->jump : 0);
        }
    }
    return 0;
}

static int64_t ahead_now(int is_wall) {
    struct timespec now;
    true_time(CLOCK_MONOTONIC, &now);
    return ahead(nanos(&now), is_wall);
}

int clock_gettime(clockid_t clock, struct timespec *time) {
    if (!shared) { /* another library's constructor runs first */
        return (int)syscall(SYS_clock_gettime, clock, time);
    }
    int result = true_time(clock, time);
    if (result == 0 && (clock == CLOCK_MONOTONIC || clock == CLOCK_REALTIME)) {
        add(time, clock == CLOCK_MONOTONIC ? ahead(nanos(time), 0) : ahead_now(1));
    }
    return result;
}

int gettimeofday(struct timeval *time, void *zone) {
    (void)zone;
    struct timespec now;
    int result = clock_gettime(CLOCK_REALTIME, &now);
    *time = (struct timeval){.tv_sec = now.tv_sec, .tv_usec = now.tv_nsec / 1000};
    return result;
}

/* The kernel waits by the true clocks. A deadline after the year 2001 is one of the wall clock. */
int pthread_cond_timedwait(pthread_cond_t *condition, pthread_mutex_t *mutex, const struct timespec *deadline) {
    struct timespec true_deadline = *deadline;
    add(&true_deadline, -ahead_now(deadline->tv_sec > 1000000000));
    return true_wait(condition, mutex, &true_deadline);
}
