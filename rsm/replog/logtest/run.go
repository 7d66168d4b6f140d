package logtest

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/tenet-go/tenet/explore"
	"github.com/tenet-go/tenet/explore/walk"
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/rsm/replog"
)

// Run checks that a log keeps the contract of package replog: it simulates
// clusters of one, three and five nodes under all faults, and makes requests to
// single nodes. newLog makes the protocol of a cluster of the nodes from 1 on.
// For dense runs, messages and chunks of snapshots should have at most some
// hundred bytes, the log should keep few entries before a snapshot, and timers
// should run for a fraction of a second.
//
// If the log is a replog.Changeable, newLog(0) makes the protocol of nodes that
// join, and there are also runs in which the members change at random.
//
// If the log is a machine.Clocked, its clocks run evenly, in steps of ClockUnit:
// the fault walk.ClockDrift, which is far beyond what leases allow for, is left out.
func Run(t *testing.T, newLog func(nodes int) (replog.Protocol, error)) {
	t.Helper()
	logOf := func(nodes int) replog.Protocol {
		log, err := newLog(nodes)
		noError(t, err)
		return log
	}
	var ofClients []string
	for _, p := range Properties() {
		ofClients = append(ofClients, p.Name)
	}
	for _, c := range []struct {
		nodes, runs int
		reaches     []string
	}{{1, 5, nil}, {3, 30, ofClients}, {5, 10, nil}} {
		w := Usual(logOf(c.nodes), c.nodes)
		w.Transfers = true
		if _, ok := w.Log.(machine.Clocked); ok {
			w.SnapshotEvery = 3 // many events only move a clock, so that the log is shorter
		}
		t.Run(fmt.Sprintf("%d nodes under faults", c.nodes), func(t *testing.T) { simulate(t, w, c.runs, c.reaches...) })
	}
	log := logOf(3)
	if _, ok := log.(replog.Changeable); ok {
		w := Usual(log, 7)
		w.Joining, w.Founders, w.SnapshotEvery = logOf(0), 3, 4
		t.Run("members change under faults", func(t *testing.T) {
			simulate(t, w, 20, MissedSeen, JoinerLeadsSeen, LeaderLeavesSeen, RemovedSeen)
		})
		w.Transfers = true
		t.Run("members and leaders change under faults", func(t *testing.T) { simulate(t, w, 5) })
	}
	t.Run("refused requests change nothing", func(t *testing.T) { refusals(t, log) })
	t.Run("a node begins with a snapshot", func(t *testing.T) { seeded(t, log) })
}

// Options returns how Run simulates the workload, from the seed 1 on.
func (w *Workload) Options(runs int) walk.Options {
	o := walk.Options{
		Seed: 1, Runs: runs, Events: 2000, CheckEvery: 10, Time: 10 * time.Minute, Bound: 20 * time.Second,
		Timing: w.Log.Timeout, AskEvery: 2 * time.Millisecond,
	}
	if _, ok := w.Log.(machine.Clocked); ok {
		o.Faults = slices.DeleteFunc(walk.AllFaults(), func(f walk.Fault) bool { return f == walk.ClockDrift })
	}
	return o
}

// simulate runs simulations from fixed seeds. They must reach the situations. As some
// are rare, it makes up to ten times as many runs for them.
func simulate(t *testing.T, w Workload, runs int, reaches ...string) {
	t.Helper()
	noError(t, w.Check())
	options, missing := w.Options(runs), slices.Clone(reaches)
	for range 10 {
		totals, err := walk.Many(t.Context(), func() *explore.System {
			s, _ := w.System() // the workload is valid
			return s
		}, options)
		noError(t, err)
		if v := totals.Violation; v != nil {
			for _, step := range v.Run.Transitions[max(0, len(v.Run.Transitions)-20):] {
				t.Log(step)
			}
			t.Fatalf("seed %d: %v", options.Seed+uint64(totals.Runs), v)
		}
		if totals.Faults.Total() == 0 {
			t.Fatal("no fault was injected")
		}
		missing = slices.DeleteFunc(missing, func(s string) bool { return !slices.Contains(totals.Unreached(), s) })
		if len(missing) == 0 {
			return
		}
		options.Seed += uint64(runs)
	}
	t.Fatalf("these situations should have been seen in %d runs: %q", 10*runs, missing)
}

// refusals makes requests to a node that knows no leader.
func refusals(t *testing.T, log replog.Protocol) {
	t.Helper()
	var out machine.Output
	node := log.Recover(1, log.Empty(1), &out).(replog.Node)
	if leader, _ := node.Reign(); leader != 0 {
		t.Fatalf("a new node reports leader %d, expected none", leader)
	}
	before := node.AppendTo(nil)
	ops := []machine.Op{log.Propose("x"), log.ReadIndex(), log.TransferLeadership(2), log.TakeSnapshot(machine.Blob{Index: 1, Size: 1})}
	if c, ok := log.(replog.Changeable); ok {
		ops = append(ops, c.Change(replog.Voters(1, 2)))
	}
	for _, op := range ops {
		if node.Check(op) == nil {
			t.Fatalf("Check accepts %v without a leader", op)
		}
		out.Reset()
		node.Step(machine.Request{ID: 1, Op: op}, &out)
		if !out.Empty() {
			t.Fatalf("%v leads to %+v", op, out)
		}
		if !slices.Equal(before, node.AppendTo(nil)) {
			t.Fatalf("%v changes the node", op)
		}
	}
}

// seeded starts a node whose storage begins with a snapshot.
func seeded(t *testing.T, log replog.Protocol) {
	t.Helper()
	snapshot := machine.Blob{Index: 7, Handle: 8, Size: 9}
	storage := log.Empty(1)
	for _, r := range log.Seed(snapshot, 5) {
		decoded, err := log.Codec().DecodeRecord(r.AppendTo(nil))
		noError(t, err)
		noError(t, storage.Add(decoded))
	}
	var out machine.Output
	node := log.Recover(1, storage, &out).(replog.Node)
	if len(out.Applies) != 1 || out.Applies[0].Command.(replog.Restored).Restored() != snapshot {
		t.Fatalf("recovery applies %+v, expected only the snapshot %+v", out.Applies, snapshot)
	}
	s := node.State()
	if s.Snapshot != snapshot {
		t.Fatalf("the node has the snapshot %+v, expected %+v", s.Snapshot, snapshot)
	}
	if s.Committed != 7 || s.Last != 7 || s.LastTerm != 5 || s.Term < 5 {
		t.Fatalf("the state is %+v, expected Committed 7, Last 7, LastTerm 5 and a Term of at least 5", s)
	}
}

// noError ends the test if err is not nil. This package does without testify,
// which every build of the tenet command would otherwise compile.
func noError(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}
