package ledger

import (
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/tenet-go/tenet/internal/check/difference"
	"github.com/tenet-go/tenet/internal/harness/service"
	"github.com/tenet-go/tenet/rsm"
)

// The properties that a ledger checks.
const (
	linearizable  = service.Linearizability
	exactlyOnce   = "exactly once"
	notApplied    = service.NotAppliedIsTrue
	equalReplicas = "replicas are equal"
	deterministic = "Apply is deterministic"
	canonical     = "equal states have equal snapshots"
	complete      = "snapshots are complete"
	invariant     = "the application's invariant"
	api           = service.APIContract
)

// ledger is the one order of the commands of a group. The first replica to apply
// a command adds it, and all others are compared with that. This order is also the
// witness of linearizability, so checking takes linear time.
type ledger struct {
	w   *service.Run
	app *App
	// reference applies each command once, and is never restored.
	reference rsm.StateMachine
	entries   []entry // the first is the initial state
	// positions has the entry of each command that was applied, and refused the
	// errors of those that were reported as not applied.
	positions map[int]int
	refused   map[int]error
	versioned map[int]bool // the commands of DoVersion
	// floor is the last position that a completed operation has seen.
	floor int
	// restores counts how often the cluster has started from a backup.
	// Commands up to the ID inherited may be applied before Renumber.
	restores  int
	inherited int
	// origins has the value of restores when each header.Origin was first seen.
	origins map[uint32]int
	terms   terms
	doubts  doubts
	// predecessors has an element for each command of a stream but the first.
	predecessors map[int]predecessor
	// sessions is nil unless the driver shows the log.
	sessions *sessionModel
}

type entry struct {
	index           uint64
	id              int
	command, result string
	state           uint64        // a hash
	at              time.Duration // when it was first applied
}

func newLedger(w *service.Run, app *App) *ledger {
	l := &ledger{w: w, app: app, reference: app.New(), positions: map[int]int{}, refused: map[int]error{}, versioned: map[int]bool{}}
	l.origins, l.terms.of = map[uint32]int{0: 0}, map[int]*term{}
	l.doubts = newDoubts()
	l.predecessors = map[int]predecessor{}
	l.entries = []entry{{state: app.hash(l.reference)}}
	return l
}

// entryAt returns the entry at a position, where a replica is about to apply e.
func (l *ledger) entryAt(position int, e entry, who string) entry {
	if position < len(l.entries) {
		known := l.entries[position]
		if known.id != e.id || known.index != e.index {
			l.w.Failf(equalReplicas, "as its command number %d, %s applies %v, but another replica has applied %v", position, who, e, known)
		}
		return known
	}
	if before := l.positions[e.id]; before != 0 {
		l.w.Failf(exactlyOnce, "%s applies %v, which was applied before at log index %d", who, e, l.entries[before].index)
	}
	if err := l.refused[e.id]; err != nil {
		l.w.Failf(notApplied, "%s applies %v, whose caller was told: %v", who, e, err)
	}
	l.checkMissed(e)
	l.checkTerm(e)
	l.checkOrder(e)
	if l.sessions != nil {
		if err := l.sessions.expect(e.index, e.id); err != nil {
			l.w.Failf(exactlyOnce, "at %s, %v", who, err)
		}
	}
	e.result = resultOf(l.reference, e.index, e.command)
	e.state, e.at = l.app.hash(l.reference), l.w.Elapsed()
	l.entries, l.positions[e.id] = append(l.entries, e), len(l.entries)
	if l.app.Invariant != nil {
		if err := l.app.Invariant(l.reference); err != nil {
			l.w.Failf(invariant, "after %v: %v", e, err)
		}
	}
	return e
}

func (e entry) String() string {
	return fmt.Sprintf("command %d (%.60q) at log index %d", e.id, e.command, e.index)
}

// replay returns a new instance that has applied the entries up to a position, and
// whether it has agreed with the reference all the way.
func (l *ledger) replay(position int) (app rsm.StateMachine, agrees bool) {
	app, agrees = l.app.New(), true
	for _, e := range l.entries[1 : position+1] {
		agrees = resultOf(app, e.index, e.command) == e.result && agrees
	}
	return app, agrees && l.app.hash(app) == l.entries[position].state
}

// replays is how often a diagnosis repeats what may depend on the order of a map.
const replays = 20

// diagnose reports why a replica differs from the reference after the same commands.
func (l *ledger) diagnose(r state, symptom string) {
	app, _ := l.replay(r.position())
	reproducible, first := true, l.app.text(app)
	again := first
	for range replays {
		_, agrees := l.replay(r.position())
		reproducible = reproducible && agrees
		if again == first {
			again = l.app.text(app)
		}
	}
	switch {
	case again != first:
		one, other := difference.Texts(first, again)
		l.w.Failf(canonical, "two snapshots of the same state have different bytes, %s and %s, so replicas cannot be compared: "+
			"write maps in the order of their keys, or set State", one, other)
	case reproducible && r.RestoredAt >= 0:
		l.w.Failf(complete, "%s. It was restored from a snapshot taken after %d commands, and instances that never were agree with each other. "+
			"So Snapshot leaves out a part of the state or returns a view that later commands change, or Restore does not replace the whole state",
			symptom, r.RestoredAt)
	default:
		l.w.Failf(deterministic, "%s, although both have applied the same commands. So Apply depends on something else, "+
			"such as a clock, a random number, the order of a map or a global variable", symptom)
	}
}

// rollBack drops the entries after a backup. floor is that of when it was requested.
func (l *ledger) rollBack(index uint64, floor int) {
	l.entries = slices.DeleteFunc(l.entries, func(e entry) bool { return e.index > index })
	if l.floor = len(l.entries) - 1; l.floor < floor {
		l.w.Failf(linearizable, "a backup has %d commands, but %d were acknowledged before it was requested", l.floor, floor)
	}
	l.reference, _ = l.replay(l.floor)
	l.sessions = nil
	l.doubts = newDoubts()
	l.restores++
}

// recover keeps the entries up to index. Any other of the commands up to lastID may
// still be in the log of the recovered node.
func (l *ledger) recover(index uint64, lastID int) {
	l.rollBack(index, 0)
	maps.DeleteFunc(l.positions, func(id, position int) bool { return position > l.floor || l.entries[position].id != id })
	clear(l.refused)
	l.inherited = lastID
}
