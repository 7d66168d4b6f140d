//go:build extended

package processes

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/detector"
	"github.com/tenet-go/tenet/internal/harness/faultrun/faultruntest"
	"github.com/tenet-go/tenet/internal/harness/service"
	described "github.com/tenet-go/tenet/internal/harness/services/detector"
	"github.com/tenet-go/tenet/internal/sample"
	"github.com/tenet-go/tenet/machine"
)

func TestMain(m *testing.M) { faultruntest.Main(m) }

func TestCrashesAndRestartsAreDetected(t *testing.T) {
	require.Equal(t, 2, faultruntest.Holds(t, config, time.Second).Figures["crashes"])
}

// alter registers a program whose members misreport their member lists.
func alter(name string, change func(*detector.Member)) string {
	bug := func(_ machine.NodeID, q service.None, look func(service.None) (described.View, error)) (described.View, error) {
		v, err := look(q)
		for i := range v.Members {
			change(&v.Members[i])
		}
		return v, err
	}
	return describe(name, service.Intercept(described.Look, described.Description, bug)).Program
}

// Programs with a bug.
var (
	neverReports = alter("deaths are not reported", func(m *detector.Member) { m.Status = detector.Alive })
	staysDead    = alter("a member stays dead after a restart", func(m *detector.Member) {
		if m.Incarnation.Life() > 1 {
			m.Status = detector.Dead
		}
	})
	livesOnce = alter("the restart counter stays 1", func(m *detector.Member) {
		m.Incarnation = detector.NewIncarnation(1, m.Incarnation.Life())
	})
)

func TestPlantedBugsAreFound(t *testing.T) {
	sample.Deep(t)
	faultruntest.Finds(t, config, sample.Seed(t),
		faultruntest.Bug{Program: neverReports, Time: time.Millisecond, Timeout: 10 * time.Second, Violation: "to be alive"},
		faultruntest.Bug{Program: staysDead, Time: time.Millisecond, Timeout: 10 * time.Second, Violation: `is dead in 2\.`},
		faultruntest.Bug{Program: livesOnce, Time: time.Millisecond, Violation: "each start is a new incarnation"})
}

func TestInterruption(t *testing.T) { faultruntest.Interrupt(t, config) }
