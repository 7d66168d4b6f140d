package reclaim

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/internal/sched"
	"github.com/tenet-go/tenet/replicated/internal/applier"
	"github.com/tenet-go/tenet/rsm"
	"github.com/tenet-go/tenet/rsm/replog"
)

// echo returns each command as its result.
type echo struct{ rsm.StateMachine }

func (echo) Apply(_ uint64, command string) string { return command }

func TestResultsAreFreedDownToTheBound(t *testing.T) {
	for name, c := range map[string]struct {
		bound, waiting uint64
		freed          int
		running        bool
	}{
		"within the bound":           {bound: 3500},
		"above the bound":            {bound: 1500, freed: 2},
		"entries wait to be applied": {bound: 1500, waiting: maxReclaimed, running: true},
	} {
		replica, err := rsm.NewReplica(echo{}, rsm.DefaultLimits)
		require.NoError(t, err)
		apply := func(entry []byte) { replica.Apply(replica.Applied()+1, string(entry)) }
		for range 3 {
			apply(rsm.Register{}.AppendTo(nil))
			apply(rsm.Command{Session: replica.Applied(), Seq: 1, Data: strings.Repeat("x", 1000)}.AppendTo(nil))
		}
		var background sched.WaitGroup
		var freed, rounds int
		r := New(nil, Config{
			Retention:  rsm.Retention{Bytes: c.bound},
			Applier:    applier.New(nil, applier.Config{Owner: struct{ applier.Owner }{}, Replica: replica}),
			LogState:   func() (replog.State, bool) { return replog.State{Last: c.waiting}, true },
			Background: &background,
			Propose: func(entry string) {
				freed++
				apply([]byte(entry))
			},
			Sleep: func() bool {
				rounds++
				return rounds < 10
			},
		})
		r.Check()
		background.Wait(nil)
		require.Equal(t, c.freed, freed, name)
		require.Equal(t, c.running, r.Running(), name)
	}
}
