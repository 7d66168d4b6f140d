package multipaxos_test

import (
	"errors"
	"flag"
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/explore"
	"github.com/tenet-go/tenet/explore/evidence"
	"github.com/tenet-go/tenet/explore/walk"
	"github.com/tenet-go/tenet/internal/sample"
	"github.com/tenet-go/tenet/internal/selftest/audittest"
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/multipaxos"
	"github.com/tenet-go/tenet/quorum"
	"github.com/tenet-go/tenet/rsm/replog"
	"github.com/tenet-go/tenet/rsm/replog/logtest"
)

// TestSimulations is short by default. The long version takes minutes:
//
//	go test ./multipaxos -run TestSimulations -walk.runs 5000 -v
var (
	walkRuns  = flag.Int("walk.runs", sample.Of(10), "how many runs TestSimulations has")
	walkSeed  = flag.Uint64("walk.seed", 1, "the seed of the first run of TestSimulations")
	leases    = flag.Bool("leases", false, "run the suite of package logtest with leases, too")
	walkNodes = flag.Int("walk.nodes", 3, "how many nodes there are in TestSimulations")
)

func must[T any](v T, err error) T {
	if err != nil {
		panic(err)
	}
	return v
}

// small returns a configuration whose limits are reached with a few entries. phase2
// nodes are a quorum of phase 2. Without nodes, it is that of a node that joins.
func small(nodes, phase2 int) multipaxos.Config {
	ids := make([]machine.NodeID, nodes)
	for i := range ids {
		ids[i] = machine.NodeID(i + 1)
	}
	c := multipaxos.Config{
		MaxMessageBytes: 192, MaxInflightEntries: 16, MaxInflightBytes: 256,
		MaxWaitingBytes: 256, ChunkBytes: 96, TrailingEntries: 4, ElectionTimeout: 200 * time.Millisecond,
	}
	if nodes == 0 {
		c.Join = 1
	} else {
		c.Nodes = must(quorum.Flexible(nodes+1-phase2, phase2, ids...))
	}
	return c
}

func plain(c multipaxos.Config) (replog.Protocol, error) { return multipaxos.New(c) }

func leased(c multipaxos.Config) (replog.Protocol, error) {
	return multipaxos.NewLeased(c, c.ElectionTimeout, c.ElectionTimeout/5+2*logtest.ClockUnit)
}

// drifting makes the clocks of some nodes up to a quarter faster than those of others,
// which is as much as leased allows for.
var drifting = evidence.Disguise{In: func(id machine.NodeID, in machine.Input) machine.Input {
	now, in := machine.Reading(in)
	return machine.At{Now: drifted(id, now), Input: in}
}}

func drifted(id machine.NodeID, now time.Duration) time.Duration {
	return now + now*time.Duration(id%3)/8
}

// leaseIndexes returns the indexes at which nodes with drifting clocks would read at once.
func leaseIndexes(w *explore.World) (indexes []uint64) {
	for _, n := range w.Nodes {
		if holder, up := n.Innermost().(*multipaxos.Node); up {
			if index, until := holder.Lease(); drifted(n.ID, n.Clock.Now) < until {
				indexes = append(indexes, index)
			}
		}
	}
	return indexes
}

const leaseSeen = "a node has a lease"

var leaseProperties = []explore.Property{
	{Name: leaseSeen, Kind: explore.Reachable, Holds: func(w *explore.World) error {
		if leaseIndexes(w) == nil {
			return errors.New("none has")
		}
		return nil
	}},
	{Name: "there is one lease, for all that is committed", Holds: func(w *explore.World) error {
		if at, all := leaseIndexes(w), w.Ghost.(*logtest.Crowd).Order.Len(); len(at) > 1 || len(at) == 1 && at[0] != all {
			return fmt.Errorf("there are leases to read at %v, and %d entries are committed", at, all)
		}
		return nil
	}},
}

func TestMultiPaxosIsAReplicatedLog(t *testing.T) {
	sample.Deep(t)
	logtest.Run(t, func(nodes int) (replog.Protocol, error) { return plain(small(nodes, nodes/2+1)) })
}

func TestMultiPaxosWithLeasesIsAReplicatedLog(t *testing.T) {
	if !*leases {
		t.Skip("TestSimulations has a few runs with leases; for the whole suite: go test ./multipaxos -run WithLeases -leases")
	}
	logtest.Run(t, func(nodes int) (replog.Protocol, error) { return leased(small(nodes, nodes/2+1)) })
}

// TestSimulations takes snapshots often, and checks what nodes write.
func TestSimulations(t *testing.T) {
	for _, kind := range []struct {
		name    string
		make    func(multipaxos.Config) (replog.Protocol, error)
		joining int
	}{{"fixed", plain, 0}, {"changes", plain, 4}, {"leases", leased, 2}} {
		t.Run(kind.name, func(t *testing.T) {
			c := small(*walkNodes, (*walkNodes+1)/2)
			c.TrailingEntries = 1
			w := logtest.Usual(must(kind.make(c)), *walkNodes+kind.joining)
			w.Transfers, w.SnapshotEvery = kind.name != "changes", 3
			if kind.joining > 0 {
				w.Joining, w.Founders = must(kind.make(small(0, 0))), *walkNodes
			}
			totals := simulate(t, &w, func(s *explore.System) {
				s.Properties = append(append(s.Properties, audittest.Passes), storageProperties...)
				if kind.name == "leases" {
					s.Protocol = drifting.Plant(s.Protocol)
					s.Properties = append(s.Properties, leaseProperties...)
				}
			})
			require.NotContains(t, totals.Unreached(), leaseSeen)
			require.NotContains(t, totals.Unreached(), logtest.MissedSeen)
		})
	}
}

// simulate runs a workload as the flags say, after change has changed its system.
func simulate(t *testing.T, w *logtest.Workload, change func(*explore.System)) *walk.Totals {
	t.Helper()
	options := w.Options(*walkRuns)
	options.Seed = *walkSeed
	totals, err := walk.Many(t.Context(), func() *explore.System {
		s := must(w.System())
		change(s)
		return s
	}, options)
	require.NoError(t, err)
	t.Log(totals)
	if v := totals.Violation; v != nil {
		for _, step := range v.Run.Transitions[max(0, len(v.Run.Transitions)-40):] {
			t.Log(step)
		}
		for _, n := range v.Run.Last().Nodes {
			if n.Up() {
				t.Log(n.ID, strings.Join(n.Innermost().(*multipaxos.Node).Describe(), "\n"))
			}
		}
		t.Fatal(v)
	}
	return totals
}
