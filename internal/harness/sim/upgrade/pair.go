// Package upgrade simulates the upgrade of a user's application, for
// replicatedtest.SimulateUpgrade.
//
// A run has two parts. The rehearsal passes commands and snapshots directly between
// instances of the two builds, so it misses no combination, and its failures are
// short. Then a cluster of whole nodes is upgraded and rolled back under faults.
//
// Both parts compare each instance with a [history]. No check relies on a node to
// notice a difference.
package upgrade

import (
	"fmt"
	"math/rand/v2"

	"github.com/tenet-go/tenet/internal/harness/sim"
	"github.com/tenet-go/tenet/rsm"
)

// App is one build of an application, with its clients.
type App struct {
	New func() rsm.StateMachine
	// Command also returns the version that the command requires.
	Command func(*rand.Rand) (command string, version uint64)
	State   func(rsm.StateMachine) string
}

// Pair describes an upgrade. See replicatedtest.Upgrade.
type Pair struct {
	Old, New              App
	NoRolling, NoRollback bool
	// NoRehearsal lets a test show what the cluster finds by itself.
	NoRehearsal bool
}

// build is one of the two applications of a Pair.
type build uint8

const (
	oldBuild build = iota
	newBuild
)

func (b build) String() string { return [...]string{"the old build", "the new build"}[b] }

func (p *Pair) app(b build) *App { return [...]*App{&p.Old, &p.New}[b] }

// stage is a part of an upgrade, as a report names it.
type stage string

const (
	beforeUpgrade  stage = "before the upgrade"
	wholeRestart   stage = "in the whole restart"
	rollingUpgrade stage = "in the rolling upgrade"
	rollback       stage = "in the rollback"
	afterUpgrade   stage = "after the upgrade"
)

// The properties that a run checks.
const (
	decodable     = "both builds decode a command"
	equalResults  = "both builds have the same results"
	equalStates   = "both builds have the same state"
	complete      = "snapshots are complete"
	deterministic = "the application is deterministic"
	versioned     = "the new build has the required version"
	noPanic       = "no panic"
	keepsRunning  = "no node stops"
	oneLog        = "committed commands are kept"
)

// finding is the violation of a property.
type finding struct {
	property, message string
	// refused means that the old build has rejected a snapshot of the new one.
	refused bool
}

func found(property, format string, args ...any) *finding {
	return &finding{property: property, message: fmt.Sprintf(format, args...)}
}

// report ends the run, at the caller's next wait.
func (f *finding) report(w *sim.World, when string) { w.Failf(f.property, "%s: %s", when, f.message) }

// settings replace the common ones. Those with one value keep a run short, or have no
// effect on a script.
var settings = []sim.Setting{
	sim.Choice("log", "raft multipaxos"),
	sim.Choice("snapshot-bytes", "1048576 1048576 2048"),
	sim.Choice("latency", "500us 50us 5ms"),
	sim.Choice("nodes", "3"),
	sim.Choice("election-timeout", "300ms"),
	sim.Choice("segment-bytes", "32768"),
	sim.Choice("clients", "0"),
	sim.Choice("think", "0s"),
	sim.Choice("density", "sparse"),
}

// System returns the system whose runs upgrade the application. The seed chooses the
// faults, and those of a plan are ignored.
func (p *Pair) System() *sim.System {
	return &sim.System{Name: "upgrade", Settings: settings, SkipsProofs: true, Marks: []string{"upgrade"}, New: func(w *sim.World) sim.Service {
		c := newCluster(w, p)
		return sim.Service{Node: c.runNode, Script: func() {
			if !p.NoRehearsal {
				rehearse(w, p)
			}
			c.play()
		}}
	}}
}
