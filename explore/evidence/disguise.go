package evidence

import (
	"github.com/tenet-go/tenet/machine"
)

// OnReceive changes messages of one type before the machine sees them.
func OnReceive[M machine.Message](change func(m M) M) Disguise {
	return Disguise{In: func(_ machine.NodeID, in machine.Input) machine.Input {
		if r, ok := in.(machine.Receive); ok {
			if m, ok := r.Message.(M); ok {
				return machine.Receive{From: r.From, Message: change(m)}
			}
		}
		return in
	}}
}

// Hasty sends messages of one type before the records that they depend on are
// on the disk.
func Hasty[M machine.Message]() Disguise {
	return OnOutput(func(out *machine.Output) {
		for i := range out.Sends {
			if _, ok := out.Sends[i].Message.(M); ok {
				out.Sends[i].After = 0
			}
		}
	})
}

// HastyReplies replies to clients before the records that the replies depend on
// are durable.
func HastyReplies() Disguise { return onReplies(func(r *machine.Reply) { r.After = 0 }) }

// AnonymousReplies removes the request ID from each reply.
func AnonymousReplies() Disguise { return onReplies(func(r *machine.Reply) { r.ID = 0 }) }

// HastyApplies passes commands to the application before the records that they
// depend on are durable.
func HastyApplies() Disguise {
	return OnOutput(func(out *machine.Output) {
		for i := range out.Applies {
			out.Applies[i].After = 0
		}
	})
}

// OnReply changes results of one type.
func OnReply[R machine.Result](change func(r R) machine.Result) Disguise {
	return onReplies(func(reply *machine.Reply) {
		if r, ok := reply.Result.(R); ok {
			reply.Result = change(r)
		}
	})
}

// OnApply changes the commands of one type that the application receives. It
// drops a command if change returns nil.
func OnApply[C machine.Command](change func(c C) machine.Command) Disguise {
	return OnOutput(func(out *machine.Output) {
		kept := out.Applies[:0]
		for _, a := range out.Applies {
			if c, ok := a.Command.(C); ok {
				a.Command = change(c)
			}
			if a.Command != nil {
				kept = append(kept, a)
			}
		}
		out.Applies = kept
	})
}

// WithoutTimers suppresses each timer t for which are(t) is true.
func WithoutTimers(are func(t machine.Timer) bool) Disguise {
	return OnOutput(func(out *machine.Output) {
		kept := out.Timers[:0]
		for _, t := range out.Timers {
			if t.Stop || !are(t.Timer) {
				kept = append(kept, t)
			}
		}
		out.Timers = kept
	})
}

// OnRequest changes operations of one type before the machine sees them.
func OnRequest[O machine.Op](change func(op O) O) Disguise {
	return Disguise{In: func(_ machine.NodeID, in machine.Input) machine.Input {
		r, _ := in.(machine.Request)
		if op, ok := r.Op.(O); ok {
			return machine.Request{ID: r.ID, Op: change(op)}
		}
		return in
	}}
}

// OnOutput changes the output of each step, and of recovery.
func OnOutput(change func(out *machine.Output)) Disguise {
	return Disguise{Out: func(_ machine.NodeID, _ machine.Input, out *machine.Output) { change(out) }}
}

func onReplies(change func(*machine.Reply)) Disguise {
	return OnOutput(func(out *machine.Output) {
		for i := range out.Replies {
			change(&out.Replies[i])
		}
	})
}
