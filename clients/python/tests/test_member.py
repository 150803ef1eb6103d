"""The whole client, with a scripted node on the loopback interface."""
import asyncio
import json
import logging
import multiprocessing
import os
import shutil
import signal
import socket
import ssl
import subprocess
import sys
import tempfile
import threading
import unittest
from concurrent.futures import ThreadPoolExecutor
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from pathlib import Path
from unittest import mock

from coordinator import Member, Superseded
from coordinator._clock import LeaseClock
from coordinator._http import Transport
from coordinator._state_machine import MembershipStateMachine, Request

SHORT_LEASE_MS = 4000  # still valid if the machine pauses before the response arrives


class Node(ThreadingHTTPServer):
    """Grants one short lease to each run, and then leaves its check-ins unanswered until they are cut off."""

    daemon_threads = True

    def __init__(self, lease_ms=100_000, role="ROLE_PRIMARY", tls=None):
        super().__init__(("127.0.0.1", 0), Handler)
        if tls:
            self.socket = tls.wrap_socket(self.socket, server_side=True)
        self.lease_ms, self.role = lease_ms, role
        self.requests = []
        self.tokens = []
        self.closing = threading.Event()
        threading.Thread(target=self.serve_forever, args=(0.01,), daemon=True).start()

    @property
    def url(self):
        return "127.0.0.1:%d" % self.server_port

    @property
    def left(self):
        return any(path.endswith(":leave") for path, _ in self.requests)

    def handle_error(self, *_):
        pass  # clients hang up

    def stop(self):
        self.closing.set()
        self.shutdown()
        self.server_close()


class Handler(BaseHTTPRequestHandler):
    def do_POST(self):
        body = json.loads(self.rfile.read(int(self.headers["Content-Length"])))
        self.server.requests.append((self.path.split("?")[0], body))
        self.server.tokens.append(self.headers["Authorization"])
        if "holdingEpoch" in body and not body.get("release"):
            self.server.closing.wait(30)
            return
        answer = {"role": self.server.role, "reason": "ROLE_REASON_GRANTED", "epoch": "7", "nonce": "0", "checkpoints": {}}
        answer.update(seq=body["seq"], leaseValidMs=str(self.server.lease_ms), nextCheckInMs="50")
        text = json.dumps(answer).encode()
        self.send_response(200)
        self.send_header("Content-Length", str(len(text)))
        self.end_headers()
        self.wfile.write(text)

    def log_message(self, *_):
        pass


class MemberTest(unittest.TestCase):
    def setUp(self):
        logging.disable(logging.CRITICAL)
        self.addCleanup(logging.disable, logging.NOTSET)

    def node(self, **options):
        node = Node(**options)
        self.addCleanup(node.stop)
        return node

    def test_work_stops_in_time_while_the_node_is_silent(self):
        node = self.node(lease_ms=SHORT_LEASE_MS)
        with Member("billing", "a/b", [node.url]) as member:
            leases = iter(member)
            lease = next(leases)
            self.assertEqual(lease.epoch, 7)
            self.assertTrue(lease.wait(30))
        self.assertIn("/v1/pools/billing/instances/a%2Fb:leave", [path for path, _ in node.requests])

    def test_lease_is_held_while_the_body_runs(self):
        node = self.node()
        with Member("billing", "a", [node.url], address="10.0.0.7:80", priority=5) as member:
            for lease in member:
                self.assertFalse(lease.wait(0.1))
                break
            self.assertFalse(lease.must_stop())
        self.assertTrue(lease.must_stop())
        self.assertEqual((node.requests[0][1]["address"], node.requests[0][1]["priority"]), ("10.0.0.7:80", 5))

    @unittest.skipUnless(hasattr(os, "fork"), "needs fork")
    def test_forked_processes_are_different_runs(self):
        node = self.node()
        member = Member("billing", "a", [node.url])
        fork = multiprocessing.get_context("fork").Process(target=join_and_leave, args=(member,), daemon=True)
        fork.start()
        fork.join(30)
        self.assertEqual(fork.exitcode, 0)
        join_and_leave(member)
        self.assertEqual(len({body["incarnation"] for _, body in node.requests}), 2)

    @unittest.skipUnless(hasattr(os, "fork"), "needs fork")
    def test_fork_of_a_primary_is_not_primary(self):
        node = self.node()
        with Member("billing", "a", [node.url]) as member:
            for lease in member:
                fork = multiprocessing.get_context("fork").Process(
                    target=expect_no_lease, args=(member, lease), daemon=True
                )
                fork.start()
                fork.join(30)
                self.assertFalse(lease.must_stop())
                break
        self.assertEqual(fork.exitcode, 0)

    def test_signal_handler_may_ask_for_the_lease_at_any_time(self):
        asked = []

        def uptime():
            if len(asked) == 1:
                asked.append("by the handler")
                asked.append(clock())
            return 5.0

        clock = LeaseClock(lambda: 1.0, uptime)
        asked.append("by the work")
        thread = threading.Thread(target=clock, daemon=True)
        thread.start()
        thread.join(10)
        self.assertEqual(asked, ["by the work", "by the handler", 1.0])

    def test_instances_begin_at_different_nodes(self):
        nodes = ["http://n1", "http://n2", "http://n3"]
        machines = [MembershipStateMachine("billing", "a", nodes, 5, None) for _ in range(100)]
        self.assertEqual({machine.next_request(0).node for machine in machines}, set(nodes))

    def test_loop_outside_of_the_block_is_an_error(self):
        with self.assertRaises(RuntimeError):
            next(iter(Member("billing", "a", ["127.0.0.1:1"])))

    def test_work_stops_while_the_log_is_blocked(self):
        log, handler = logging.getLogger("coordinator"), BlockedHandler()
        logging.disable(logging.NOTSET)
        log.addHandler(handler)  # stays, because it discards the lines that still wait
        self.addCleanup(handler.unblocked.set)
        self.addCleanup(log.setLevel, log.level)
        log.setLevel(logging.INFO)
        node = self.node(lease_ms=SHORT_LEASE_MS)
        with Member("billing", "a", [node.url]) as member:
            for lease in member:
                self.assertTrue(lease.wait(30))
                break
        self.assertEqual(handler.lines, 1)

    def test_lease_is_held_until_the_thread_that_works_has_stopped(self):
        node, working, held = self.node(), threading.Event(), []

        def work():
            for lease in member:
                working.set()
                lease.wait(30)
                threading.Event().wait(0.2)  # the last step of the work
                held.append(not node.left and not any("release" in body for _, body in node.requests))
            held.append("no error")

        with Member("billing", "a", [node.url]) as member:
            worker = threading.Thread(target=work, daemon=True)
            worker.start()
            self.assertTrue(working.wait(30))
        worker.join(30)
        self.assertEqual(held, [True, "no error"])
        self.assertTrue(node.left)

    def test_only_one_thread_works_at_a_time(self):
        node, working, most, began = self.node(), set(), [], threading.Event()

        def work():
            for lease in member:
                working.add(lease)
                most.append(len(working))
                began.set()
                lease.wait(0.3)
                working.remove(lease)

        with Member("billing", "a", [node.url]) as member:
            threads = [threading.Thread(target=work, daemon=True) for _ in range(2)]
            for thread in threads:
                thread.start()
            self.assertTrue(began.wait(30))
            threading.Event().wait(0.2)
        for thread in threads:
            thread.join(30)
        self.assertEqual(set(most), {1})

    def test_superseded_run_ends_the_loop(self):
        node = self.node(role="ROLE_SUPERSEDED")
        with self.assertRaises(Superseded), Member("billing", "a", [node.url]) as member:
            next(iter(member))
        self.assertEqual([path.rpartition(":")[2] for path, _ in node.requests], ["checkIn", "leave"])

    def test_coroutine_is_cancelled_when_it_must_stop(self):
        done = []

        async def work(epoch):
            done.append(epoch)
            try:
                await asyncio.sleep(30)
            finally:
                done.append("cancelled")
                raise OSError("the database is gone")

        node = self.node(lease_ms=SHORT_LEASE_MS)
        with self.assertRaises(OSError):
            asyncio.run(Member("billing", "a", [node.url]).run(work))
        self.assertEqual(done, [7, "cancelled"])
        self.assertTrue(node.left)

    def test_cancelled_program_leaves_although_the_executor_is_busy(self):
        working, released = [], threading.Event()

        async def work(_):
            working.append(True)
            await asyncio.sleep(30)

        async def main():
            loop = asyncio.get_running_loop()
            loop.set_default_executor(ThreadPoolExecutor(1))
            loop.run_in_executor(None, released.wait, 20)
            run = asyncio.ensure_future(Member("billing", "a", [node.url]).run(work))
            while not working:
                await asyncio.sleep(0.01)
            run.cancel()
            try:
                await run
            finally:
                left.append(node.left)
                released.set()

        left = []
        node = self.node()
        with self.assertRaises(asyncio.CancelledError):
            asyncio.run(main())
        self.assertEqual(left, [True])
        self.assertEqual(working, [True])

    @mock.patch("coordinator._coroutines.CLEAN_UP", 0.2)
    def test_program_ends_although_the_work_swallows_a_cancellation(self):
        working = []

        async def work(_):
            working.append(True)
            try:
                await asyncio.sleep(30)
            except asyncio.CancelledError:
                await asyncio.sleep(5)  # continues, as after asyncio.wait_for
                working.append("too long")

        async def main():
            run = asyncio.ensure_future(Member("billing", "a", [node.url]).run(work))
            while not working:
                await asyncio.sleep(0.01)
            run.cancel()
            await run

        node = self.node()
        with self.assertRaises(asyncio.CancelledError):
            asyncio.run(main())
        self.assertEqual(working, [True])

    def test_coroutine_that_swallows_a_cancellation_is_cancelled_again(self):
        async def work(_):
            try:
                await asyncio.sleep(30)
            except asyncio.CancelledError:
                await asyncio.sleep(30)  # continues, as after asyncio.wait_for

        async def main():
            run = asyncio.ensure_future(Member("billing", "a", [node.url]).run(work))
            for _ in range(3000):
                if node.requests and node.requests[-1][1].get("holdingEpoch") == "0":
                    break
                await asyncio.sleep(0.01)
            else:
                self.fail("the work continues")
            run.cancel()
            await run

        node = self.node(lease_ms=SHORT_LEASE_MS)
        with self.assertRaises(asyncio.CancelledError):
            asyncio.run(main())

    def test_cancelled_coroutine_ends_before_the_instance_leaves(self):
        node = self.node()
        left = []

        async def work(_):
            try:
                await asyncio.sleep(30)
            finally:
                await asyncio.sleep(0.1)
                left.append(node.left)

        async def main():
            run = asyncio.ensure_future(Member("billing", "a", [node.url]).run(work))
            while not node.requests or "holdingEpoch" not in node.requests[-1][1]:
                await asyncio.sleep(0.01)
            await asyncio.sleep(0.2)
            run.cancel()
            await asyncio.sleep(0.01)
            run.cancel()
            await run

        with self.assertRaises(asyncio.CancelledError):
            asyncio.run(main())
        self.assertEqual(left, [False])
        self.assertTrue(node.left)

    def test_asyncio_program_ends_on_term_without_an_error(self):
        node, tests = self.node(), Path(__file__).resolve().parent
        program = subprocess.Popen(
            [sys.executable, str(tests / "asyncio_program.py"), "billing", "a"],
            env=dict(os.environ, COORDINATOR_URLS=node.url, PYTHONPATH=str(tests.parent)),
            stdout=subprocess.PIPE,
            stderr=subprocess.PIPE,
            text=True,
        )
        self.addCleanup(program.kill)
        self.assertEqual(program.stdout.readline(), "primary epoch=7\n")
        program.terminate()
        self.assertEqual(program.communicate(timeout=30), ("standby\n", ""))
        self.assertEqual(program.returncode, -signal.SIGTERM)
        self.assertTrue(node.left)

    def test_invalid_token_is_not_logged(self):
        for text in ("SECRET\nSECRET", "SECRET\u00e4", "SECRET" * 2000, " "):
            token = self.folder() / "token"
            token.write_text(text, "utf-8")
            with self.assertRaises(ValueError) as raised:
                Transport(None, None, None, str(token)).send(Request("http://127.0.0.1:1", "/", {}, 0, 1))
            self.assertIn(str(token), str(raised.exception))
            self.assertNotIn("SECRET", str(raised.exception))

    def test_urls_of_nodes(self):
        urls = ["http://n1:7402", "https://n2:7402"]
        for nodes in (urls, "http://n1:7402/, https://n2:7402", ["n1:7402", "HTTPS://n2:7402"]):
            self.assertEqual([url.lower() for url in Member("billing", "a", nodes)._nodes], urls)
        for url in ("htps://n1:7402", "http://user:SECRET@n1:7402"):
            with self.assertRaises(ValueError) as raised:
                Member("billing", "a", [url])
            self.assertNotIn("SECRET", str(raised.exception))
        with self.assertRaises(ValueError):
            Member("billing", "a", ["http://n1:7402"], ca="ca.crt")

    def test_response_that_trickles_in_has_a_deadline(self):
        with socket.create_server(("127.0.0.1", 0)) as server:
            thread = threading.Thread(target=trickle, args=(server,), daemon=True)
            thread.start()
            request = Request("http://127.0.0.1:%d" % server.getsockname()[1], "/", {}, 0, 0.3)
            transport = Transport(None, None, None, None)
            transport.prepare(request)
            with self.assertRaises(OSError):
                transport.send(request)
            thread.join(30)

    @unittest.skipUnless(shutil.which("openssl"), "openssl makes the certificates")
    def test_tls_with_a_client_certificate_and_a_token(self):
        node, files = self.tls_node()
        token = self.folder() / "token"
        token.write_text("first\n")
        with Member("billing", "a", [node.url], token_file=str(token), **files) as member:
            next(iter(member))
            token.write_text("second\n")
        self.assertEqual(node.tokens[0], "Bearer first")
        self.assertIn("Bearer second", node.tokens)

    @unittest.skipUnless(shutil.which("openssl"), "openssl makes the certificates")
    def test_interrupted_connection_stays_encrypted(self):
        node, files = self.tls_node()
        context = ssl.create_default_context(cafile=files["ca"])
        context.load_cert_chain(files["certificate"], files["key"])
        transport = Transport(token_file=None, **files)
        with socket.create_connection(("127.0.0.1", node.server_port), 30) as plain:
            with context.wrap_socket(plain, server_hostname="127.0.0.1") as transport._socket:
                transport.interrupt()
                self.assertIsNotNone(transport._socket.version())

    def folder(self):
        folder = Path(tempfile.mkdtemp())
        self.addCleanup(shutil.rmtree, folder)
        return folder

    def tls_node(self):
        """Returns a node, and the options of its clients."""
        folder = self.folder()
        certificate, key = str(folder / "tls.crt"), str(folder / "tls.key")
        subprocess.run(
            ["openssl", "req", "-x509", "-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:P-256", "-nodes", "-days", "2"]
            + ["-subj", "/CN=node", "-addext", "subjectAltName=IP:127.0.0.1", "-keyout", key, "-out", certificate],
            check=True,
            stderr=subprocess.DEVNULL,
        )
        context = ssl.create_default_context(ssl.Purpose.CLIENT_AUTH, cafile=certificate)
        context.load_cert_chain(certificate, key)
        context.verify_mode = ssl.CERT_REQUIRED
        return self.node(tls=context), {"ca": certificate, "certificate": certificate, "key": key}


class BlockedHandler(logging.Handler):
    def __init__(self):
        super().__init__()
        self.lines, self.unblocked = 0, threading.Event()

    def emit(self, _):
        self.lines += 1
        self.unblocked.wait(30)


def join_and_leave(member):
    with member:
        next(iter(member))


def expect_no_lease(member, lease):
    assert lease.must_stop() and lease.wait(30)
    try:
        next(iter(member))
    except RuntimeError:
        return
    raise AssertionError("the fork is primary")


def trickle(server):
    """Sends a response byte by byte, for some seconds at most."""
    with server.accept()[0] as connection:
        try:
            for byte in b"HTTP/1.1 200 OK\r\nLong: " + 300 * b"a" + b"\r\nContent-Length: 0\r\n\r\n":
                connection.sendall(bytes([byte]))
                threading.Event().wait(0.01)
        except OSError:
            pass  # the client has hung up


if __name__ == "__main__":
    unittest.main()
