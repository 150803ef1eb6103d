"""Checkpoints, the stated lease and spread, without a cluster."""
import asyncio
import unittest
from typing import Any, Callable, List

from coordinator import CheckpointError, Checkpoints, Member
from tests.test_abilities import LoggedTest
from tests.test_member import SHORT_LEASE_MS, Node


class CheckpointsTest(LoggedTest):
    def failure(self, call: Callable[..., object], *args: Any) -> str:
        with self.assertRaises(CheckpointError) as raised:
            call(*args)
        return str(raised.exception)

    def test_next_epoch_receives_the_checkpoints(self) -> None:
        with Member("billing", "a", standalone=True) as member:
            leases = iter(member)
            first = next(leases)
            first.write_checkpoints({"offset": "1", "big": "é" * 2000})
            self.assertRegex(self.failure(first.write_checkpoints, {"more": "x" * 100}), "TOO_LARGE.*4096.*4114")
            for values in ({"a b": "1"}, {"a": 0}, {"a": "\ud800"}):
                self.assertRegex(self.failure(first.write_checkpoints, values), "^INVALID")
            first.write_checkpoints({"offset": "2", "big": None})

            second = next(leases)
            self.assertRegex(self.failure(first.write_checkpoints, {"offset": "late"}), "^NOT_PRIMARY")
            self.assertRegex(self.failure(member.checkpoints, first.epoch), "^NOT_PRIMARY")
            self.assertEqual(second.checkpoints, Checkpoints({"offset": "2"}, may_be_old=False))

    def test_coroutine_writes_while_it_is_cancelled(self) -> None:
        member = Member("billing", "a", standalone=True)
        seen: List[Checkpoints] = []

        async def work(epoch: int) -> None:
            seen.append(member.checkpoints(epoch))
            if len(seen) == 2:
                raise EOFError
            member.unelectable("hands over")
            try:
                await asyncio.sleep(30)
            finally:
                await member.write_checkpoints(epoch, {"offset": "1"})
                member.electable()

        with self.assertRaises(EOFError):
            asyncio.run(member.run(work))
        self.assertEqual(seen, [Checkpoints(), Checkpoints({"offset": "1"})])

    def test_write_to_a_silent_node_ends_with_the_lease(self) -> None:
        node = Node(lease_ms=SHORT_LEASE_MS)
        self.addCleanup(node.stop)
        with Member("billing", "billing-1", [node.url], lease_ttl=20, spread=True) as member:
            for lease in member:
                self.assertRegex(self.failure(lease.write_checkpoints, {"offset": "1"}), "^(OUTCOME_UNKNOWN|NOT_PRIMARY)")
                self.assertTrue(lease.must_stop())
                break
        self.assertEqual((node.requests[0][1]["leaseTtlMs"], node.requests[0][1]["priority"]), ("20000", -614))


class LimitsTest(unittest.TestCase):
    def test_invalid_lease_or_spread_fails_at_once(self) -> None:
        with self.assertRaisesRegex(ValueError, "lease_ttl must be from 1 to 10800 seconds, was 20000"):
            Member("billing", "a", lease_ttl=20000)
        with self.assertRaisesRegex(ValueError, "-999 to 999"):
            Member("billing", "a", spread=True).update(priority=1000)
