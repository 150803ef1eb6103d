package dev.coordinator.system.cli;

import java.util.List;
import java.util.Set;

/**
 * Row of the table of commands that leave a process behind, with what must become of that process.
 *
 * @param command a line of a crontab. {@code {work}} is a program that records its id and waits. {@code {pid}} is the file
 *     with that id, and {@code {name}} is a path for the row's own use
 */
record Leftover(String name, Outcome outcome, String command, Set<Trait> traits) {

    enum Outcome {
        STOPPED,
        STAYS
    }

    enum Trait {
        /** The command doesn't exit by itself. */
        FOREGROUND,
        DECLARES_STOP,
        DECLARES_KEEP,
        NEEDS_ROOT,
        /** The stand-in can't find the process. */
        NEEDS_ADOPTION,
        /** The stand-in can't find the process after a crash of its parent. */
        NEEDS_PARENT,
        /** Without CAP_SYS_PTRACE, the signs of a daemon of another user can't be read, so it may be stopped. */
        NEEDS_SIGNS,
        /** It starts real software, which takes seconds. */
        SLOW
    }

    private static final String PYTHON = "python3 -c 'import multiprocessing, os, subprocess, sys, time; ";
    private static final String POPEN = PYTHON + "p = subprocess.Popen(\"{work}\".split(), start_new_session=True)";
    private static final String ASYNC_TASK =
            PYTHON + "os.fork() and time.sleep(600); os.setsid(); os.fork() and os._exit(0);"
                    + " os.chdir(\"/\"); os.execvp(\"sh\", [\"sh\", \"-c\", \"exec {work}\"])'";
    private static final String NGINX = "nginx -e stderr -c \"$HOME/nginx.conf\" -g 'pid {pid};";
    private static final String GUNICORN =
            "gunicorn --bind unix:{name}.sock --pid {pid} wsgiref.simple_server:demo_app";
    private static final String POSTGRES = "$AS_USER cp -r \"$DATABASE\" {name}; chmod 700 {name}; ";
    private static final String POSTGRES_OPTIONS = "-k {name} -c listen_addresses= -c shared_buffers=1MB";
    private static final String SU = "su -s /bin/sh nobody";

    /** Waits until the state directory shows that the guard has seen the session of this shell. */
    private static final String UNTIL_SEEN = "for i in $(seq 200); do sleep 0.2;"
            + " grep -q \" $$:\" \"${COORDINATOR_CHECKPOINT\\%.checkpoints/*}.program\" && break; done; sleep 3; ";

    static final List<Leftover> TABLE = List.of(
            // The program stays in the foreground.
            stopped("plain", "exec {work}", Trait.FOREGROUND),
            stopped("own-group", "timeout 600 {work}; true", Trait.FOREGROUND),
            stopped("setsid-waits", "setsid -w {work}; true", Trait.FOREGROUND, Trait.NEEDS_PARENT),
            stopped("new-session", "exec " + POPEN + "; p.wait()'", Trait.FOREGROUND, Trait.NEEDS_PARENT),
            stopped(
                    "multiprocessing",
                    "exec " + PYTHON + "multiprocessing.Process(target=os.system, args=[\"{work}\"]).start()'",
                    Trait.FOREGROUND),
            stopped("su", "exec " + SU + " -c '{work}'", Trait.FOREGROUND, Trait.NEEDS_ROOT, Trait.NEEDS_PARENT),
            stopped("runuser", "runuser -u nobody -- {work}; true", Trait.FOREGROUND, Trait.NEEDS_ROOT),
            stopped("sudo", "exec sudo -u nobody {work}", Trait.FOREGROUND, Trait.NEEDS_ROOT),
            stopped(
                    "node-detached",
                    "exec node -e 'child_process.spawn(\"sh\", [\"-c\", \"exec {work}\"], {detached: true})'",
                    Trait.FOREGROUND,
                    Trait.NEEDS_PARENT,
                    Trait.SLOW),
            stopped("process-builder", "exec \"$JAVA_HOME/bin/java\" Parent.java {work}", Trait.FOREGROUND, Trait.SLOW),
            stopped("nginx", "exec " + NGINX + " daemon off;'", Trait.FOREGROUND, Trait.SLOW),
            stopped("gunicorn", "exec " + GUNICORN, Trait.FOREGROUND, Trait.SLOW),
            stopped(
                    "pm2-runtime",
                    "PM2_HOME={name} exec \"$PM2-runtime\" start --no-autorestart /bin/sh -- {work}",
                    Trait.FOREGROUND,
                    Trait.NEEDS_PARENT,
                    Trait.SLOW),
            stopped(
                    "postgres-query",
                    POSTGRES
                            + "(for i in $(seq 300); do sleep 0.2; pg_isready -qh {name} && break; done; psql -h {name} -U test"
                            + " -c \"copy (select 1) to program '{work}'\" postgres) & exec $AS_USER postgres -D {name} "
                            + POSTGRES_OPTIONS,
                    Trait.FOREGROUND,
                    Trait.NEEDS_PARENT,
                    Trait.SLOW),

            // The command exits, and its work continues.
            stopped("ampersand", "{work} &"),
            stopped("nohup", "nohup {work} >/dev/null &"),
            stopped("setsid-ampersand", "setsid -w {work} &", Trait.NEEDS_ADOPTION),
            stopped("setsid-shell", "setsid -w sh -c 'timeout 600 {work} &'", Trait.NEEDS_ADOPTION),
            stopped("sudo-shell", "sudo sh -c '{work} &'", Trait.NEEDS_ROOT),
            stopped("su-ampersand", SU + " -c '{work} &'", Trait.NEEDS_ROOT, Trait.NEEDS_ADOPTION),
            stopped("su-timeout", "cd /; " + SU + " -c 'timeout 600 {work} &'", Trait.NEEDS_ROOT, Trait.NEEDS_ADOPTION),
            stopped(
                    "su-preserving",
                    "cd /; " + SU + " -p -c 'timeout 600 {work} &'",
                    Trait.NEEDS_ROOT,
                    Trait.NEEDS_ADOPTION),
            stopped(
                    "sudo-su-login",
                    "sudo su - -s /bin/sh nobody -c '{work} &'",
                    Trait.NEEDS_ROOT,
                    Trait.NEEDS_ADOPTION),
            stopped("su-same-user", "su root -c '" + UNTIL_SEEN + "{work} &'", Trait.NEEDS_ROOT, Trait.NEEDS_ADOPTION),

            // Daemons, and work that can't be told from one.
            stays("setsid-forks", "setsid -f {work}"),
            stays("setsid-nohup", "setsid nohup {work} >/dev/null &"),
            stays("popen-and-exit", POPEN + "'"),
            stays("async-task", "exec " + ASYNC_TASK, Trait.FOREGROUND),
            stays("start-stop-daemon", "start-stop-daemon -Sb --pidfile /dev/null --startas /bin/sh -- {work}"),
            stays("tmux", "tmux -S {name}.sock new -d '{work}'"),
            stays("screen", "mkdir -m 700 {name}; SCREENDIR={name} screen -dm {work}"),
            stays("nginx-daemon", NGINX + "'", Trait.SLOW),
            stays("nginx-and-tail", NGINX + "'; exec tail -f /dev/null", Trait.FOREGROUND, Trait.SLOW),
            stays("gunicorn-daemon", GUNICORN + " --daemon", Trait.SLOW),
            stays("pm2", "PM2_HOME={name} \"$PM2\" start -s --no-autorestart /bin/sh -- {work}", Trait.SLOW),
            stays(
                    "pg-ctl",
                    POSTGRES + "$AS_USER pg_ctl -sD {name} -l {name}/log -o '" + POSTGRES_OPTIONS
                            + " -c external_pid_file={pid}' start",
                    Trait.SLOW),
            stays(
                    "daemon-changes-user",
                    "cd /; LOGNAME=root setsid -f setpriv --reuid=65534 " + PYTHON
                            + "os.fork() and os._exit(0); os.system(\"{work}\")'",
                    Trait.NEEDS_ROOT,
                    Trait.NEEDS_SIGNS),

            // The user has declared it.
            stopped("stop-setsid", "setsid -f {work}", Trait.DECLARES_STOP, Trait.NEEDS_ADOPTION),
            stopped("stop-popen", POPEN + "'", Trait.DECLARES_STOP, Trait.NEEDS_ADOPTION),
            stopped(
                    "stop-async-task",
                    "exec " + ASYNC_TASK,
                    Trait.FOREGROUND,
                    Trait.DECLARES_STOP,
                    Trait.NEEDS_ADOPTION),
            stopped("stop-tmux", "tmux -S {name}.sock new -d '{work}'", Trait.DECLARES_STOP, Trait.NEEDS_ADOPTION),
            stopped(
                    "stop-nginx-and-tail",
                    NGINX + "'; exec tail -f /dev/null",
                    Trait.FOREGROUND,
                    Trait.DECLARES_STOP,
                    Trait.NEEDS_ADOPTION,
                    Trait.SLOW),
            stays("keep-nohup", "nohup {work} >/dev/null &", Trait.DECLARES_KEEP),
            stays("keep-su", SU + " -c '{work} &'", Trait.DECLARES_KEEP, Trait.NEEDS_ROOT));

    boolean is(Trait trait) {
        return traits.contains(trait);
    }

    private static Leftover stopped(String name, String command, Trait... traits) {
        return new Leftover(name, Outcome.STOPPED, command, Set.of(traits));
    }

    private static Leftover stays(String name, String command, Trait... traits) {
        return new Leftover(name, Outcome.STAYS, command, Set.of(traits));
    }
}
