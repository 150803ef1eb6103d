package coordinator

import (
	"fmt"
	"testing"
)

func TestSkippedJobIsNamedOnceUnlessAPrimaryHasRenewedItsLeaseSince(t *testing.T) {
	jobs := skippedJobs{primarySeen: 1000}
	jobs.add(100, "cleanup")
	jobs.add(880, "invoices")
	if named := fmt.Sprint(jobs.takeUnattended(108), jobs.takeUnattended(108)); named != "[invoices] []" {
		t.Error(named)
	}
}
