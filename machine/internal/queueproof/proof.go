//go:build proof

package queueproof

import (
	"github.com/tenet-go/tenet/internal/proof"
	"github.com/tenet-go/tenet/machine"
)

// This is the proof that a Queue returns each effect once, only when its batch is
// durable, and in order. This file has the claims, and proof_steps.go what the
// verifier needs to show them. docs/check/code-proofs.md explains the method.
//
// The effects of a queue form a line: first those that are ready, then those that
// wait. Each effect that was added and not returned has a position of its own in
// the line, and the line has no further positions. Next returns position 0. So no
// effect is lost, duplicated or invented.

// watcher is the ghost state. It follows two effects, whose numbers are
// arbitrary, so the theorems hold for all effects and all pairs.
type watcher struct {
	first, second tracked
	// durable is the highest batch that was passed to Synced.
	durable machine.Seq
	// These count the effects that were passed to Add, that have got a position,
	// and that Next has returned.
	passed, added, returned int
	// slot is the number of waiting effects that stay ahead of the last added one.
	slot int
}

// tracked is an effect that the proof follows.
type tracked struct {
	// number is that of the effects that are passed to Add before it.
	number  int
	content content
	// position is that in the line, or -1 once Next has returned the effect.
	position int
}

// content is an Effect in a form that the verifier can compare.
type content struct {
	kind                     machine.EffectKind
	after                    machine.Seq
	to                       machine.NodeID
	id                       machine.RequestID
	message, command, result marker
}

// marker stands for a message, a command or a result. The verifier cannot compare
// interface values of unknown types, so all other types count as the marker 0.
type marker uint64

func (marker) AppendTo([]byte) []byte { panic("not in the proof") }
func (marker) String() string         { panic("not in the proof") }

func contentOf(e machine.Effect) content {
	message, _ := e.Message.(marker)
	command, _ := e.Command.(marker)
	result, _ := e.Result.(marker)
	return content{e.Kind, e.After, e.To, e.ID, message, command, result}
}

func effectsIn(out *machine.Output) int { return len(out.Sends) + len(out.Applies) + len(out.Replies) }

// effectAt returns an effect of a step: the sends come first, then the commands,
// and then the replies.
func effectAt(out *machine.Output, i int) machine.Effect {
	if i < len(out.Sends) {
		s := out.Sends[i]
		return machine.Effect{Kind: machine.SendEffect, After: s.After, To: s.To, Message: s.Message}
	}
	i -= len(out.Sends)
	if i < len(out.Applies) {
		a := out.Applies[i]
		return machine.Effect{Kind: machine.ApplyEffect, After: a.After, Command: a.Command}
	}
	r := out.Replies[i-len(out.Applies)]
	return machine.Effect{Kind: machine.ReplyEffect, After: r.After, ID: r.ID, Result: r.Result}
}

func (w *watcher) isAdded(t tracked) bool { return 0 <= t.number && t.number < w.added }

func (w *watcher) isQueued(t tracked) bool { return w.isAdded(t) && t.position >= 0 }

// A Queue has no constructor.
func zeroQueue() *machine.Queue { return &machine.Queue{} }

//proof:initial zeroQueue
func queueStarts(w *watcher) *machine.Queue {
	*w = watcher{first: w.first, second: w.second}
	return zeroQueue()
}

//proof:transition (*machine.Queue).Add
func queueAdds(q *machine.Queue, out *machine.Output, w *watcher) {
	proof.Assume("`Add` gets an `Output` that is not nil, and fewer than 2^62 effects in all", out != nil && w.passed < 1<<62)
	w.noteContents(out)
	w.passed += effectsIn(out)

	// The verifier calls this before each effect is added: see machine/proof.go.
	adding := func(e machine.Effect) { w.givePosition(q, e.After) }
	_ = adding
	q.Add(out)
}

// noteContents remembers the tracked effects, if they are among those of a step.
func (w *watcher) noteContents(out *machine.Output) {
	for _, t := range [...]*tracked{&w.first, &w.second} {
		if w.passed <= t.number && t.number < w.passed+effectsIn(out) {
			t.content = contentOf(effectAt(out, t.number-w.passed))
		}
	}
}

//proof:transition (*machine.Queue).Synced
func queueSyncs(q *machine.Queue, seq machine.Seq, w *watcher) {
	w.durable = max(w.durable, seq)
	q.Synced(seq)
}

//proof:transition (*machine.Queue).Next
func queueReturns(q *machine.Queue, w *watcher) (machine.Effect, bool) {
	e, ok := q.Next()
	if !ok {
		proof.Aside(func() {
			proof.Assert("an effect whose batch is durable is available", !w.isQueued(w.first) || w.first.content.after > w.durable)
		})
		return e, ok
	}
	proof.Aside(func() { proof.Assert("an effect is returned only if its batch is durable", e.After <= w.durable) })
	proof.Assert("no more effects are returned than were added", w.returned < w.added)
	if w.isQueued(w.first) && w.first.position == 0 {
		proof.Assert("Next returns the first effect of the line", contentOf(e) == w.first.content)
	}
	w.returned++
	for _, t := range [...]*tracked{&w.first, &w.second} {
		if w.isQueued(*t) {
			t.position--
		}
	}
	return e, ok
}

//proof:invariant
func invariant(q *machine.Queue, w *watcher) {
	proof.Assert("each effect of a step is added once", w.added == w.passed)
	isSound(q, w)
}

// isSound is also true between the effects of a step.
func isSound(q *machine.Queue, w *watcher) {
	isSorted(q, w)
	ready, waiting := lineOf(q)
	proof.Assert("the line has as many effects as were added and not returned",
		0 <= w.returned && w.returned <= w.added && len(ready)+len(waiting) == w.added-w.returned)
	a, b := w.first, w.second
	length := len(ready) + len(waiting)
	if w.isQueued(a) {
		proof.Assert("an effect stays in the line, as it was added", a.position < length && contentAt(ready, waiting, a.position) == a.content)
	}
	if w.isQueued(b) { // it is followed only for the order
		proof.Assert("an effect stays in the line, with its batch", b.position < length && contentAt(ready, waiting, b.position).after == b.content.after)
	}
	if !w.isQueued(a) || !w.isAdded(b) || a.number == b.number {
		return
	}
	proof.Assert("no two effects have the same position", a.position != b.position)
	if a.number < b.number && a.content.after <= b.content.after {
		proof.Assert("an effect does not overtake an earlier one, unless that waits for a later batch", a.position < b.position)
	}
}

// contentAt returns the effect at a position of the line.
func contentAt(ready, waiting []machine.Effect, position int) content {
	if position < len(ready) {
		return contentOf(ready[position])
	}
	return contentOf(waiting[position-len(ready)])
}
