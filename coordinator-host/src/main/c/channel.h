/* The two pipes between coordctl and the guard. README.md describes the protocol. */
#ifndef GUARD_CHANNEL_H
#define GUARD_CHANNEL_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

enum { COMMAND_PIPE = 20, REPORT_PIPE = 21 };

/* Both texts are valid until the next command is read. */
struct command {
    const char *word;
    const char *value;
};

enum reading { READ_COMMAND, READ_NOTHING_YET, READ_END };

/* Creates the pipes, and waits up to a minute for the first command. */
bool channel_open(void);

/* Takes the commands from a file. There are no reports then. */
bool channel_open_file(const char *path);

/* Never blocks. A command that is too long counts as the end. */
enum reading channel_read(struct command *command);

bool command_is(const struct command *command, const char *word);

/* Reads up to `room` decimal numbers between 0 and `max`, separated by single spaces. Returns how many there are, or 0 if
 * the text is anything else. */
size_t parse_numbers(const char *text, int64_t max, int64_t *numbers, size_t room);

/* Writes one line. It never blocks, because coordctl may be frozen. */
void report(const char *format, ...) __attribute__((format(printf, 1, 2)));

/* A report that can be repeated without limit waits for this, so that the pipe always has room for the others. */
bool reports_were_read(void);

#endif
