//go:build extended

package register

import (
	"sync/atomic"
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

// skipUpdates returns a register whose nodes skip updates and return err.
func skipUpdates(err error) *service.Description {
	return service.Intercept(update, Description, func(machine.NodeID, change, func(change) (service.None, error)) (service.None, error) {
		return service.None{}, err
	})
}

var firstRead [roles]atomic.Pointer[digest]

func readOnce(_ machine.NodeID, r role, read func(role) (digest, error)) (digest, error) {
	if seen := firstRead[r].Load(); seen != nil {
		return *seen, nil
	}
	got, err := read(r)
	if err == nil {
		firstRead[r].Store(&got)
	}
	return got, err
}

var (
	loses   = faultrun.Describe("updates are acknowledged and dropped", skipUpdates(nil), nil)
	refuses = faultrun.Describe("updates are rejected", skipUpdates(machine.ErrNotApplied), nil)
	cached  = faultrun.Describe("reads are cached forever", service.Intercept(read, Description, readOnce), nil)
)

func TestInjectedBugsAreFound(t *testing.T) {
	sample.Deep(t)
	const stale = service.Linearizability + "|a deleted register has no value"
	faultruntest.Finds(t, loses, 1,
		faultruntest.Bug{Program: loses.Program, Time: time.Millisecond, Violation: stale},
		faultruntest.Bug{Program: cached.Program, Time: time.Minute, Violation: stale},
		faultruntest.Bug{Program: refuses.Program, Time: time.Millisecond, Timeout: time.Second, Violation: service.Liveness})
}
