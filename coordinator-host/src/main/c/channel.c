#include "channel.h"

#include <errno.h>
#include <fcntl.h>
#include <limits.h>
#include <poll.h>
#include <stdarg.h>
#include <stdio.h>
#include <string.h>
#include <sys/ioctl.h>
#include <unistd.h>

/* Linux passes no argument or variable of more than 128 KiB. */
enum { MAX_COMMAND_BYTES = 128 * 1024 + 64, FIRST_COMMAND_MILLIS = 60 * 1000 };

/* The bytes from `unread` up to `filled` have arrived, and belong to no returned command yet. */
static char input[MAX_COMMAND_BYTES];
static size_t unread;
static size_t filled;

static bool move_descriptor(int from, int to) {
    return dup3(from, to, O_CLOEXEC) == to && close(from) == 0;
}

bool channel_open(void) {
    int commands[2];
    int reports[2];
    if (pipe2(commands, O_NONBLOCK | O_CLOEXEC) != 0 || pipe2(reports, O_NONBLOCK | O_CLOEXEC) != 0 ||
        !move_descriptor(commands[0], COMMAND_PIPE) || !move_descriptor(reports[1], REPORT_PIPE)) {
        return false;
    }
    struct pollfd first_command = {.fd = COMMAND_PIPE, .events = POLLIN};
    bool is_connected = poll(&first_command, 1, FIRST_COMMAND_MILLIS) > 0;
    /* From now on only coordctl has these ends, so its death ends the commands. */
    close(commands[1]);
    close(reports[0]);
    return is_connected;
}

bool channel_open_file(const char *path) {
    int file = open(path, O_RDONLY | O_CLOEXEC);
    return file >= 0 && move_descriptor(file, COMMAND_PIPE);
}

static bool take_command(struct command *command) {
    char *start = input + unread;
    const char *end = memchr(start, '\0', filled - unread);
    if (end == NULL) {
        return false;
    }
    unread = (size_t)(end - input) + 1;
    char *space = strchr(start, ' ');
    command->word = start;
    command->value = end;
    if (space != NULL) {
        *space = '\0';
        command->value = space + 1;
    }
    return true;
}

enum reading channel_read(struct command *command) {
    while (!take_command(command)) {
        memmove(input, input + unread, filled - unread);
        filled -= unread;
        unread = 0;
        if (filled == sizeof input) {
            return READ_END;
        }
        ssize_t count = read(COMMAND_PIPE, input + filled, sizeof input - filled);
        if (count <= 0) {
            return count < 0 && (errno == EAGAIN || errno == EINTR) ? READ_NOTHING_YET : READ_END;
        }
        filled += (size_t)count;
    }
    return READ_COMMAND;
}

bool command_is(const struct command *command, const char *word) {
    return strcmp(command->word, word) == 0;
}

size_t parse_numbers(const char *text, int64_t max, int64_t *numbers, size_t room) {
    for (size_t count = 0; count < room && *text >= '0' && *text <= '9'; text++) {
        int64_t number = 0;
        for (; *text >= '0' && *text <= '9'; text++) {
            int digit = *text - '0';
            if (digit > max || number > (max - digit) / 10) {
                return 0;
            }
            number = number * 10 + digit;
        }
        numbers[count++] = number;
        if (*text != ' ') {
            return *text == '\0' ? count : 0;
        }
    }
    return 0;
}

void report(const char *format, ...) {
    char line[PIPE_BUF]; /* A pipe takes this much in one piece. */
    va_list values;
    va_start(values, format);
    int wanted = vsnprintf(line, sizeof line, format, values);
    va_end(values);
    if (wanted < 0) {
        return;
    }
    size_t length = (size_t)wanted < sizeof line ? (size_t)wanted : sizeof line - 1;
    for (size_t i = 0; i < length; i++) {
        if (line[i] == '\n' || line[i] == '\r') { /* The name of a file or process may contain anything. */
            line[i] = '?';
        }
    }
    line[length] = '\n';
    ssize_t fails_if_coordctl_has_died = write(REPORT_PIPE, line, length + 1);
    (void)fails_if_coordctl_has_died;
}

bool reports_were_read(void) {
    int waiting = 0;
    return ioctl(REPORT_PIPE, FIONREAD, &waiting) == 0 && waiting == 0;
}
