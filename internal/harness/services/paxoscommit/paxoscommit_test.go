//go:build extended

package paxoscommit

import (
	"testing"
	"time"

	"github.com/tenet-go/tenet/internal/harness/faultrun"
	"github.com/tenet-go/tenet/internal/harness/faultrun/faultruntest"
	"github.com/tenet-go/tenet/internal/harness/service"
	"github.com/tenet-go/tenet/internal/harness/servicetest"
	"github.com/tenet-go/tenet/internal/sample"
	"github.com/tenet-go/tenet/machine"
)

func TestMain(m *testing.M) { faultruntest.Main(m) }

func TestSimulated(t *testing.T) { servicetest.Simulated(t, System) }
func TestInProcess(t *testing.T) { servicetest.InProcess(t, Description) }

// forgetful returns a service whose node 3 aborts what it is told to commit.
func forgetful() *service.Description {
	d := *Description
	d.Start = func(p *service.Process) (service.Node, error) {
		report := p.Report
		p.Report = func(event any) {
			if call, is := event.(managerCall); is && call.Method == "Commit" && p.Config.ID == 3 {
				event = managerCall{Method: "Abort", Txn: call.Txn}
			}
			report(event)
		}
		return Description.Start(p)
	}
	return &d
}

// commitReturns returns a service whose Commit returns err, with or without committing.
func commitReturns(err error, commits bool) *service.Description {
	return service.Intercept(commit, Description, func(_ machine.NodeID, s step, commit func(step) (string, error)) (string, error) {
		if commits {
			_, _ = commit(s)
		}
		return "", err
	})
}

var (
	hasty  = service.Settings{"election-timeout": "100ms"}
	loses  = faultrun.Describe("node 3 loses its commits", forgetful(), hasty)
	skips  = faultrun.Describe("commits are acknowledged and dropped", commitReturns(nil, false), hasty)
	denies = faultrun.Describe("commits are reported as aborted", commitReturns(machine.ErrNotApplied, true), hasty)
)

func TestInjectedBugsAreFound(t *testing.T) {
	sample.Deep(t)
	for _, check := range []faultrun.Config{loses, skips, denies} {
		faultruntest.Finds(t, check, 1, faultruntest.Bug{Program: check.Program, Time: time.Millisecond, Violation: atomicity})
	}
}
