"""A store that saves a job by its name, as pickle does, never loads the bare function."""
import functools
import pickle
import unittest
from typing import Any

from coordinator import Lease, Member

BILLING, REPORTS = Member("billing", "a", standalone=True), Member("eu.reports", "a", standalone=True)


def retried(function: Any) -> Any:
    return functools.wraps(function)(lambda *args: function(*args))


def bare(_: Lease) -> None:
    pass


@BILLING.primary_only
def decorated(_: Lease) -> None:
    pass


def rebound(_: Lease) -> None:
    pass


def rebound_outside(_: Lease) -> None:
    pass


rebound = retried(BILLING.primary_only(rebound))
rebound_outside = BILLING.primary_only(retried(rebound_outside))


class JobNameTest(unittest.TestCase):
    def job(self, _: Lease) -> None:
        pass

    def test_name_leads_to_the_wrapper(self) -> None:
        for job in (BILLING.primary_only(bare), REPORTS.primary_only(retried(bare)), decorated, rebound, rebound_outside):
            self.assertIs(pickle.loads(pickle.dumps(job)), job)
        self.assertEqual((decorated.__qualname__, BILLING.primary_only(bare).__name__), ("decorated", "bare"))

    def test_wrapper_that_no_name_leads_to_is_local(self) -> None:
        for function in (self.job, retried(self.job), functools.partial(bare)):
            self.assertIn("<locals>", BILLING.primary_only(function).__qualname__)

    def test_two_variants_of_a_function_do_not_share_a_name(self) -> None:
        member = Member("tenants", "a", standalone=True)
        first, second = member.primary_only(retried(bare)), member.primary_only(retried(bare))
        self.assertIs(pickle.loads(pickle.dumps(first)), first)
        self.assertIn("<locals>", second.__qualname__)
