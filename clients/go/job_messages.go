package coordinator

import "time"

// The messages of job_plan.proto and job_report.proto, as far as this client uses them.

type jobReport struct {
	Jobs        []*scheduledJob `json:"jobs,omitempty"`
	Revision    int             `json:"revision,string"`
	OmitRecords bool            `json:"omitRecords"`
}

type planJobs struct {
	Epoch uint64      `json:"epoch,string"`
	Now   time.Time   `json:"now"`
	Jobs  []jobToPlan `json:"jobs"`
}

type jobToPlan struct {
	Job       *scheduledJob `json:"job"`
	LastRun   *endedRun     `json:"lastRun,omitempty"`
	StartNone bool          `json:"startNone,omitempty"`
}

type endedRun struct {
	Due        time.Time `json:"due"`
	DurationMs int64     `json:"durationMs,string"`
	Incident   string    `json:"incident,omitempty"`
	ErrorType  string    `json:"errorType,omitempty"`
}

type jobPlan struct {
	Jobs    []plannedJob
	Problem string
}

type plannedJob struct {
	Name        string
	Start, Next time.Time // zero: absent
	Warnings    []string
}

type jobRequests struct {
	HoldForMs  uint64 `json:",string"`
	Stops      []runToStop
	RunsAtStop string
	GivesWay   bool
	Revision   uint64 `json:",string"`
}

type runToStop struct {
	Job string
	Due time.Time
}

type failingPart struct {
	Job    string `json:"job"`
	Reason string `json:"reason"`
}
