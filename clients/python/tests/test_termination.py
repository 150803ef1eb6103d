"""A program ends with the status that it has without a member, and the member leaves first."""
import signal
import subprocess
import sys
import unittest
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path
from typing import Optional, Tuple

from coordinator import Member
from tests.test_abilities import PATIENCE, LoggedTest

HEAD = """
import asyncio, os, signal, sys, threading, time
from coordinator import Member, _standalone, _termination

signal.signal(signal.SIGINT, signal.default_int_handler)  # the test may run in the background
send = _standalone.StandaloneNode.send
def send_and_print(node, request):
    if request.leaves:
        print("left", flush=True)
    return send(node, request)
_standalone.StandaloneNode.send = send_and_print

member, began = Member("billing", standalone=True), threading.Event()

@member.schedule("job", 3600)
def job(due, lease):
    print("began", flush=True)
    began.set()
    while member.status.role == "PRIMARY":
        time.sleep(0.01)
    print("stopping", flush=True)
    sys.stdin.read()
    print("finished", lease.stop_reason, flush=True)
"""
WAYS_TO_JOIN = (
    "member.start().wait(); print('continues')",
    "member.start(); time.sleep(60)",
    "with member: time.sleep(60)",
    "with member:\n  for lease in member: lease.wait(60)\n  print('continues')",
    "asyncio.run(member.run()); print('continues')",
)
ORDERLY = "finished None\nleft\n"


def run(program: str, first: Optional[int] = None, second: Optional[int] = None, may_finish: bool = True) -> Tuple[int, str]:
    """Returns the status, and the output after the job has noticed the shutdown."""
    command, folder, pipe = [sys.executable, "-B", "-c", HEAD + program], Path(__file__).parents[1], subprocess.PIPE
    with subprocess.Popen(command, cwd=folder, stdin=pipe, stdout=pipe, stderr=pipe, text=True) as process:
        try:
            assert process.stdout
            for line, number in (("began\n", first), ("stopping\n", second)):
                assert process.stdout.readline() == line
                if number:
                    process.send_signal(number)
            if not may_finish:
                process.wait(PATIENCE)
            output = process.communicate(timeout=PATIENCE)[0]
            return process.returncode, output
        finally:
            process.kill()


@unittest.skipIf(sys.platform == "win32", "needs signals")
class TerminationTest(LoggedTest):
    def test_signal_lets_the_job_finish_and_then_ends_the_process(self) -> None:
        with ThreadPoolExecutor(4) as threads:
            for number in (signal.SIGTERM, signal.SIGINT):
                results = threads.map(run, WAYS_TO_JOIN, [number] * len(WAYS_TO_JOIN))
                self.assertEqual(list(results), [(-number, ORDERLY)] * len(WAYS_TO_JOIN))

    def test_other_ends_keep_their_status(self) -> None:
        for end, status in (("pass", 0), ("raise OSError", 1), ("sys.exit(7)", 7)):
            self.assertEqual(run("member.start(); began.wait(); " + end), (status, ORDERLY))

    def test_second_signal_ends_the_process_unless_it_is_an_echo(self) -> None:
        term = signal.SIGTERM
        self.assertEqual(run("_termination.ECHO = 0; member.start().wait()", term, term, may_finish=False), (-term, ""))
        self.assertEqual(run("_termination.ECHO = 60; member.start().wait()", term, term), (-term, ORDERLY))

    def test_handler_of_the_application_stays(self) -> None:
        program = "signal.signal(signal.SIGTERM, lambda *_: sys.exit(5)); member.start().wait()"
        self.assertEqual(run(program, signal.SIGTERM), (5, ORDERLY))

    def test_fork_has_the_default_handler(self) -> None:
        program = """member.start(); began.wait()
if not os.fork():
    os._exit(signal.getsignal(signal.SIGTERM) == signal.SIG_DFL)
sys.exit(os.WEXITSTATUS(os.wait()[1]) + 10)"""
        self.assertEqual(run(program), (11, ORDERLY))

    def test_handler_is_taken_back_after_the_last_member(self) -> None:
        with Member("billing", standalone=True):
            with Member("reports", standalone=True):
                pass
            self.assertNotEqual(signal.getsignal(signal.SIGTERM), signal.SIG_DFL)
        self.assertEqual(signal.getsignal(signal.SIGTERM), signal.SIG_DFL)

    def test_member_of_another_thread_installs_no_handler(self) -> None:
        with ThreadPoolExecutor(1) as thread:
            self.addCleanup(thread.submit(Member("billing", standalone=True).start).result().close)
        self.assertEqual(signal.getsignal(signal.SIGTERM), signal.SIG_DFL)
