"""Which skipped jobs a new primary names."""
import unittest

from coordinator._skipped_jobs import SkippedJobs


class SkippedJobsTest(unittest.TestCase):
    def test_job_is_named_once_unless_a_primary_has_renewed_its_lease_since(self) -> None:
        jobs = SkippedJobs()
        jobs.add(100, "cleanup")
        jobs.add(880, "invoices")
        jobs.primary_seen = 1000
        self.assertEqual([jobs.take_unattended(108), jobs.take_unattended(108)], [["invoices"], []])
