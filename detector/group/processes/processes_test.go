package processes

import (
	"encoding/json"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/detector"
	"github.com/tenet-go/tenet/host/processtest"
	"github.com/tenet-go/tenet/internal/harness/faultrun"
	"github.com/tenet-go/tenet/internal/harness/faultrun/faultruntest"
	"github.com/tenet-go/tenet/internal/sample"
	"github.com/tenet-go/tenet/machine"
)

func TestMain(m *testing.M) { faultruntest.Main(m) }

func TestCrashesAndRestartsAreDetected(t *testing.T) {
	require.Equal(t, 2, faultruntest.Holds(t, config, 0).Figures["crashes"])
}

// alter registers a program whose members misreport their member lists.
func alter(name string, change func(*detector.Member)) string {
	return faultruntest.Inject(name, start, func(_ machine.NodeID, request string, ask func(string) (string, error)) (string, error) {
		response, err := ask(request)
		var members []detector.Member
		if err != nil || json.Unmarshal([]byte(response), &members) != nil {
			return "", err
		}
		for i := range members {
			change(&members[i])
		}
		b, err := json.Marshal(members)
		return string(b), err
	})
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
	within := func(death, restart time.Duration) faultrun.Config {
		c := config
		c.New = func() faultrun.Workload { return &run{death: death, restart: restart} }
		return c
	}
	faultruntest.Finds(t, within(time.Second, processtest.HealTime), sample.Seed(t), faultruntest.Bug{Program: neverReports, Violation: "was killed: member"})
	faultruntest.Finds(t, within(processtest.HealTime, time.Second), sample.Seed(t),
		faultruntest.Bug{Program: staysDead, Violation: "restarted (dead in"}, faultruntest.Bug{Program: livesOnce, Violation: "restarted (dead in"})
}

func TestInterruption(t *testing.T) { faultruntest.Interrupt(t, config) }
