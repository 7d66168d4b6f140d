//go:build proof

package lock

//lint:file-ignore SA4006,SA4017 only the verifier executes a contract beyond proof.Modifies

// This is the proof that a Guard admits no older token after a newer one.
//
// The mutex makes each of enter and leave one step, except that enter releases it
// in wait. The theorems show that each step keeps the invariant, from any state
// that has it. So the other calls keep it while one call waits.
//
// The verifier cannot call the functions that package context returns. So it
// executes neither wait, nor DoContext, which calls f between enter and leave.

import (
	"context"
	"sync"

	"github.com/tenet-go/tenet/internal/proof"
	"github.com/tenet-go/tenet/internal/sched"
)

// calls is the ghost state of a Guard.
type calls struct {
	// newest is the highest token that was admitted, or given to NewGuard.
	newest Token
	// running counts the calls that were admitted, and have not left. They all have
	// the token newest.
	running int
	// isLocked says that the current call has the mutex, and sections how often it
	// has taken it.
	isLocked bool
	sections int
}

// guardState has the fields of a Guard that decide.
type guardState struct {
	highest, current Token
	inside           int
}

func stateOf(g *Guard) guardState { return guardState{g.highest, g.current, g.inside} }

// fits is the invariant.
func (s guardState) fits(c *calls) bool {
	return c.newest <= s.highest && s.inside == c.running && c.running >= 0 && (c.running == 0 || s.current == c.newest)
}

// maxRunning is more calls than a machine has memory for.
const maxRunning = 1 << 48

// guardWith returns a Guard that has been called before. The verifier cannot
// execute the statement with which the first call makes the condition variable.
//
//proof:unreachable (*Guard).enter g.changed == nil
func guardWith(s guardState, lose func()) *Guard {
	return &Guard{highest: s.highest, current: s.current, inside: s.inside, lose: lose, changed: &sched.Cond{}}
}

//proof:theorem
func guardStarts(highest Token) {
	proof.Assert("the zero Guard has the invariant", stateOf(&Guard{}).fits(&calls{}))
	proof.Assert("a new Guard counts its token as admitted", stateOf(NewGuard(highest)).fits(&calls{newest: highest}))
}

// guardAdmits returns the state after the call, and whether it was admitted.
//
//proof:theorem
func guardAdmits(ctx context.Context, token Token, before guardState, newest Token) (after guardState, isAdmitted bool) {
	c := &calls{newest: newest, running: before.inside}
	if !before.fits(c) || c.running >= maxRunning {
		return before, false
	}
	isCanceled := false
	g := guardWith(before, func() { isCanceled = true })

	_, err := g.enter(ctx, token)

	proof.Assert("the highest token is at least each that has arrived", g.highest >= max(before.highest, token))
	proof.Assert("exactly a higher token cancels the running calls", isCanceled == (token > before.highest && before.inside > 0))
	if err == nil {
		proof.Assert("a guard admits no older token after a newer one", token != 0 && token >= c.newest && token == g.highest)
		proof.Assert("calls with different tokens do not overlap", c.running == 0 || token == c.newest)
		c.newest = token
		c.running++
	}
	proof.Assert("enter keeps the invariant, and releases the mutex", stateOf(g).fits(c) && !c.isLocked)
	return stateOf(g), err == nil
}

//proof:theorem
func guardLetsLeave(before guardState, newest Token) guardState {
	c := &calls{newest: newest, running: before.inside}
	if !before.fits(c) || c.running == 0 {
		return before
	}
	g := guardWith(before, nil)

	g.leave()

	c.running--
	proof.Assert("leave keeps the invariant, and releases the mutex", stateOf(g).fits(c) && !c.isLocked)
	proof.Assert("leave keeps the highest token", g.highest == before.highest)
	return stateOf(g)
}

// An application persists the result of Highest, and passes it to NewGuard.
//
//proof:theorem
func guardTellsHighest(s guardState) {
	c := &calls{}
	g := guardWith(s, nil)
	highest := g.Highest()
	proof.Assert("Highest returns the highest token, and changes nothing", highest == s.highest && stateOf(g) == s && !c.isLocked)
}

//proof:trusted (*Guard).wait only other calls change the guard meanwhile, and it returns nil only when no call with another token runs, or a higher token has arrived
//nolint:unparam // it takes proof.Modifies for a panic
func waitsForOlderCalls(g *Guard, ctx context.Context, token Token, c *calls) { //nolint:revive // the receiver comes first
	proof.Assert("a call waits with the mutex, and the invariant", c.isLocked && stateOf(g).fits(c))
	highest, newest := g.highest, c.newest
	proof.Modifies(&g.highest, &g.current, &g.inside, &g.lost, &g.lose, &c.newest, &c.running)
	err := g.wait(ctx, token)
	proof.Assert("other calls keep the invariant", stateOf(g).fits(c) && g.highest >= highest && c.newest >= newest && c.running < maxRunning)
	proof.Assert("the wait is over", err != nil || token != g.highest || g.inside == 0 || g.current == token)
}

//proof:trusted (*sync.Mutex).Lock it excludes the other calls of a `Guard`, which use its fields only while they have the mutex
func locksMutex(m *sync.Mutex, c *calls) {
	proof.Assert("a call takes the mutex once", c.sections == 0)
	m.Lock()
	c.isLocked = true
	c.sections++
}

//proof:trusted (*sync.Mutex).Unlock it changes only the mutex
func unlocksMutex(m *sync.Mutex, c *calls) {
	proof.Assert("a call releases the mutex that it has", c.isLocked)
	m.Unlock()
	c.isLocked = false
}

//proof:trusted (*sched.Cond).Broadcast it only wakes the calls that wait
func wakesCalls(changed *sched.Cond, c *calls) {
	proof.Assert("a call wakes others while it has the mutex", c.isLocked)
	changed.Broadcast()
}

//proof:trusted context.Background it has no effects
func makesBackground() { context.Background() }

//proof:trusted context.WithCancel it has no effects
func makesCancelable(parent context.Context) (context.Context, context.CancelFunc) {
	return context.WithCancel(parent)
}
