package replicatedtest_test

import (
	"bytes"
	"encoding/json"
	"fmt"
	"io"
	"math/rand/v2"
	"testing"

	"github.com/tenet-go/tenet/replicated"
	"github.com/tenet-go/tenet/replicated/replicatedtest"
	"github.com/tenet-go/tenet/rsm"
)

// This is the example of docs/build/upgrades.md: a job queue whose second build adds
// priorities. In your project, the first build would be a copy in a package of its own.

type jobV1 struct{ Name string }

var submitV1 replicated.Typed[jobV1, int]

type queueV1 struct{ jobs []jobV1 }

func (q *queueV1) Apply(_ uint64, command string) string {
	return submitV1.Apply(command, func(j jobV1) (int, error) {
		q.jobs = append(q.jobs, j)
		return len(q.jobs), nil
	})
}

func (q *queueV1) Snapshot() io.WriterTo { return snapshotOfJobs(q.jobs) }

func (q *queueV1) Restore(r io.Reader) error {
	q.jobs = nil
	return json.NewDecoder(r).Decode(&q.jobs)
}

// Without omitzero, no command of the second build would be valid for the first.
type jobV2 struct {
	Name     string
	Priority int `json:",omitzero"`
}

var submitV2 = replicated.Typed[jobV2, int]{
	Version: func(j jobV2) uint64 {
		if j.Priority != 0 {
			return 1
		}
		return 0
	},
}

type queueV2 struct{ jobs []jobV2 }

func (*queueV2) ApplicationVersion() uint64 { return 1 }

func (q *queueV2) Apply(_ uint64, command string) string {
	return submitV2.Apply(command, func(j jobV2) (int, error) {
		q.jobs = append(q.jobs, j)
		return len(q.jobs), nil
	})
}

func (q *queueV2) Snapshot() io.WriterTo { return snapshotOfJobs(q.jobs) }

func (q *queueV2) Restore(r io.Reader) error {
	q.jobs = nil
	return json.NewDecoder(r).Decode(&q.jobs)
}

func snapshotOfJobs(jobs any) io.WriterTo {
	text, err := json.Marshal(jobs)
	if err != nil {
		return rsm.FailedSnapshot(err)
	}
	return bytes.NewReader(text)
}

// asJSON describes the jobs of both builds alike, as long as they have no priority.
func asJSON(jobs any) string {
	text, _ := json.Marshal(jobs)
	return string(text)
}

func TestQueueUpgrade(t *testing.T) {
	replicatedtest.SimulateUpgrade(t, replicatedtest.Upgrade[*queueV1, *queueV2]{
		Old: func() *queueV1 { return new(queueV1) },
		New: func() *queueV2 { return new(queueV2) },
		OldCommand: func(r *rand.Rand) string {
			command, _ := submitV1.Encode(jobV1{Name: fmt.Sprint("job", r.IntN(100))})
			return command
		},
		NewCommand: func(r *rand.Rand) (string, uint64) {
			job := jobV2{Name: "mail", Priority: r.IntN(3)}
			command, _ := submitV2.Encode(job)
			return command, submitV2.Version(job)
		},
		OldState: func(q *queueV1) string { return asJSON(q.jobs) },
		NewState: func(q *queueV2) string { return asJSON(q.jobs) },
		Runs:     1,
	})
}
