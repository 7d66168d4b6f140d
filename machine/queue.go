package machine

import "slices"

// EffectKind says which fields of an [Effect] are set.
type EffectKind uint8

// The kinds of effect.
const (
	// SendEffect sends Message to the node To, which may be this node.
	SendEffect EffectKind = iota + 1
	// ApplyEffect passes Command to the application.
	ApplyEffect
	// ReplyEffect responds to the request ID with Result.
	ReplyEffect
)

// Effect is a [Send], an [Apply] or a [Reply] in a [Queue].
type Effect struct {
	Kind EffectKind
	// After is the batch that the effect waits for, or 0 for none.
	After   Seq
	To      NodeID
	Message Message
	Command Command
	ID      RequestID
	Result  Result
}

// Queue holds a machine's effects until the records that they wait for are
// durable. A host calls [Queue.Add] after each step, and [Queue.Synced] after
// each sync. After either call, it executes what [Queue.Next] returns.
//
// The zero value is an empty queue. Batch numbers begin again after a recovery,
// so each recovered machine needs a new queue. A Queue does no I/O, and is not
// safe for concurrent use. It has no limit of its own: a host bounds it by
// taking no more inputs while too many batches are in flight.
type Queue struct {
	durable Seq
	// waiting is sorted by After. Effects with the same After are in the order
	// in which they were added.
	waiting []Effect
	// ready has the effects that may be executed. Next has returned those
	// before the index taken.
	ready []Effect
	taken int
}

// Add copies the sends, then the application commands, and then the replies of
// a step. The host itself writes out.Records, and changes the timers.
func (q *Queue) Add(out *Output) {
	for _, s := range out.Sends {
		q.add(Effect{Kind: SendEffect, After: s.After, To: s.To, Message: s.Message})
	}
	// Commands come before replies, so that a reply finds the application in
	// the state that the same step has led to.
	for _, a := range out.Applies {
		q.add(Effect{Kind: ApplyEffect, After: a.After, Command: a.Command})
	}
	for _, r := range out.Replies {
		q.add(Effect{Kind: ReplyEffect, After: r.After, ID: r.ID, Result: r.Result})
	}
}

func (q *Queue) add(e Effect) {
	if e.After <= q.durable {
		q.ready = append(q.ready, e)
		return
	}
	// Most effects wait for the newest batch, so the search begins at the end.
	at := len(q.waiting)
	for at > 0 && q.waiting[at-1].After > e.After {
		at--
	}
	q.waiting = slices.Insert(q.waiting, at, e)
}

// Synced records that the batch seq and all earlier ones are durable. The host
// must also step the machine with a [Persisted] for each of them, in order.
func (q *Queue) Synced(seq Seq) {
	q.durable = max(q.durable, seq)
	released := 0
	for released < len(q.waiting) && q.waiting[released].After <= q.durable {
		released++
	}
	q.ready = append(q.ready, q.waiting[:released]...)
	q.waiting = slices.Delete(q.waiting, 0, released)
}

// Next removes and returns the next effect that may be executed. It returns
// false if all remaining effects wait for the disk.
func (q *Queue) Next() (Effect, bool) {
	if q.taken == len(q.ready) {
		return Effect{}, false
	}
	e := q.ready[q.taken]
	q.ready[q.taken] = Effect{} // the message may be large
	q.taken++
	if q.taken == len(q.ready) {
		q.ready = q.ready[:0]
		q.taken = 0
	}
	return e, true
}
