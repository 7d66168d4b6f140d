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
// executes only the loop of wait, and not DoContext, which calls f between enter and
// leave.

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
	// hasNewContext says that the current call has made a context.
	hasNewContext bool
}

// someContext stands for a context of any type, because the verifier can neither call
// nor compare values of unknown types. The code of a Guard cannot name this one.
type someContext struct {
	context.Context
	err error
}

func (c *someContext) Err() error { return c.err }

func isSameContext(a, b context.Context) bool {
	first, _ := a.(*someContext)
	second, _ := b.(*someContext)
	return first == second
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

	lost, err := g.enter(ctx, token)

	proof.Assert("the highest token is at least each that has arrived", g.highest >= max(before.highest, token))
	proof.Assert("exactly a higher token cancels the running calls", isCanceled == (token > before.highest && before.inside > 0))
	if err == nil {
		proof.Assert("a guard admits no older token after a newer one", token != 0 && token >= c.newest && token == g.highest)
		proof.Assert("calls with different tokens do not overlap", c.running == 0 || token == c.newest)
		proof.Assert("a call gets the context that a higher token cancels", isSameContext(lost, g.lost))
		c.newest = token
		c.running++
	}
	proof.Assert("enter keeps the invariant, and releases the mutex", stateOf(g).fits(c) && !c.isLocked)
	return stateOf(g), err == nil
}

// The context of earlier calls may have been canceled. This claim is not in guardAdmits,
// because only the verifier sets hasNewContext.
//
//proof:around (*Guard).enter
func renewsContext(g *Guard, ctx context.Context, token Token, c *calls) { //nolint:revive // the receiver comes first
	_, err := g.enter(ctx, token)
	proof.Assert("the first running call gets a new context", err != nil || c.running > 0 || c.hasNewContext)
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

// guardWaits shows that the loop of wait has the contract below. ctxErr is the error of
// the context when the call begins.
//
//proof:theorem
func guardWaits(ctx context.Context, ctxErr error, token Token, before guardState, newest Token) {
	c := &calls{newest: newest, running: before.inside, isLocked: true}
	if !before.fits(c) || c.running >= maxRunning {
		return
	}
	g := guardWith(before, nil)
	waiting := &someContext{Context: ctx, err: ctxErr}

	err := g.awaitTurn(waiting, nil, token)

	c.haveGoneOn(g, before.highest, newest)
	hasWaited(g, token, err)
}

// haveGoneOn says what any number of other calls do to a guard, by the theorems above.
func (c *calls) haveGoneOn(g *Guard, highest, newest Token) {
	proof.Assert("other calls keep the invariant", stateOf(g).fits(c) && g.highest >= highest && c.newest >= newest && c.running < maxRunning)
}

func hasWaited(g *Guard, token Token, err error) {
	proof.Assert("the wait is over", err != nil || token != g.highest || g.inside == 0 || g.current == token)
}

//proof:loop (*Guard).awaitTurn 1
func keepsWaiting(g *Guard, before guardState, newest Token, c *calls) {
	c.haveGoneOn(g, before.highest, newest)
}

// A call may be woken at any time, and its context may be done by then.
//
//proof:trusted (*sched.Cond).Wait only other calls change the guard meanwhile
//nolint:unparam // it takes proof.Modifies for a panic
func sleeps(changed *sched.Cond, rt *sched.Scheduler, g *Guard, waiting *someContext, c *calls) {
	proof.Assert("a call waits with the mutex, and the invariant", c.isLocked && stateOf(g).fits(c))
	highest, newest := g.highest, c.newest
	proof.Modifies(&g.highest, &g.current, &g.inside, &g.lost, &g.lose, &c.newest, &c.running, &waiting.err)
	changed.Wait(rt)
	c.haveGoneOn(g, highest, newest)
}

//proof:trusted (*Guard).wait it has the effects and the result of its loop, `awaitTurn`, which is proved
//nolint:unparam // it takes proof.Modifies for a panic
func waitsForOlderCalls(g *Guard, ctx context.Context, token Token, c *calls) { //nolint:revive // the receiver comes first
	proof.Assert("a call waits with the mutex, and the invariant", c.isLocked && stateOf(g).fits(c))
	highest, newest := g.highest, c.newest
	proof.Modifies(&g.highest, &g.current, &g.inside, &g.lost, &g.lose, &c.newest, &c.running)
	err := g.wait(ctx, token)
	c.haveGoneOn(g, highest, newest)
	hasWaited(g, token, err)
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
func makesCancelable(parent context.Context, c *calls) (context.Context, context.CancelFunc) {
	proof.Assert("running calls keep the context that a higher token cancels", c.running == 0)
	made, cancel := context.WithCancel(parent)
	c.hasNewContext = true
	return made, cancel
}

//proof:trusted context.Cause it has no effects
func readsCause(ctx context.Context) error { return context.Cause(ctx) }
