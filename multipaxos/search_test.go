//go:build extended

package multipaxos_test

import (
	"bytes"
	"errors"
	"flag"
	"fmt"
	"reflect"
	"slices"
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
	"github.com/tenet-go/tenet/rsm/replog"
	"github.com/tenet-go/tenet/rsm/replog/logtest"
)

// TestSimulations is short by default. The long version takes minutes:
//
//	go test -tags extended ./multipaxos -run TestSimulations -walk.runs 5000 -v
var (
	walkRuns  = flag.Int("walk.runs", sample.Of(10), "how many runs TestSimulations has")
	walkSeed  = flag.Uint64("walk.seed", 1, "the seed of the first run of TestSimulations")
	leases    = flag.Bool("leases", false, "run the suite of package logtest with leases, too")
	walkNodes = flag.Int("walk.nodes", 3, "how many nodes there are in TestSimulations")
)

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
		t.Skip("TestSimulations has a few runs with leases; for the whole suite: go test -tags extended ./multipaxos -run WithLeases -leases")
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

var storageProperties = []explore.Property{
	{Name: "memory is what storage will hold", Holds: memoryIsStorage},
	{Name: "storage can be written anew", Holds: summarized},
}

// memoryIsStorage: what a node does rests on what its storage holds once all writes
// have ended. Only a leader has entries that it has not written yet.
func memoryIsStorage(w *explore.World) error {
	for _, n := range w.Nodes {
		if !n.Up() {
			continue
		}
		durable := n.Durable.Clone().(*multipaxos.Storage)
		for _, b := range n.Unsynced {
			for _, r := range b.Records {
				if err := durable.Add(r); err != nil {
					return err
				}
			}
		}
		m := n.Innermost().(*multipaxos.Node)
		written := m.Votes()
		for i := range written {
			if v := &written[i]; v.First+uint64(len(v.Entries)) > m.Written()+1 {
				v.Entries = v.Entries[:m.Written()+1-v.First]
			}
		}
		written = slices.DeleteFunc(written, func(v multipaxos.Votes) bool { return len(v.Entries) == 0 })
		memory := []any{m.Promised(), m.Base(), m.Snapshot(), m.Incoming(), m.SnapshotRoster(), append([]multipaxos.Votes(nil), written...)}
		storage := []any{durable.Promised(), durable.Base(), durable.Snapshot(), durable.Incoming(), durable.SnapshotRoster(), durable.Votes()}
		if !reflect.DeepEqual(memory, storage) || durable.Chosen() > m.Chosen() {
			return fmt.Errorf("node %d has %v, and its storage %v", n.ID, memory, storage)
		}
	}
	return nil
}

// summarized: the few records that a host writes in the place of all others make
// the same storage.
func summarized(w *explore.World) error {
	for _, n := range w.Nodes {
		again := &multipaxos.Storage{}
		for _, r := range n.Durable.(machine.Summarized).Records() {
			if err := again.Add(r); err != nil {
				return err
			}
		}
		if !bytes.Equal(again.AppendTo(nil), n.Durable.AppendTo(nil)) {
			return fmt.Errorf("node %d has %v, written anew %v", n.ID, n.Durable.(*multipaxos.Storage).Describe(), again.Describe())
		}
	}
	return nil
}
