package paxoscommit

import (
	"fmt"

	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/twopc"
)

// TimerKind says what a timer is for.
type TimerKind uint8

// The kinds of timers. Safety does not depend on them.
const (
	// WorkTimer aborts a transaction or a branch whose commit is not asked for
	// in time.
	WorkTimer TimerKind = iota + 1
	// RetryTimer runs while a node waits for a decision or for
	// acknowledgements. It makes the node take over, or send again.
	RetryTimer
	// HorizonTimer runs while an acceptor keeps votes of a coordinator's
	// transactions. It makes the acceptor ask for the horizon.
	HorizonTimer
)

// Timer is a timer of a node.
type Timer struct {
	Kind TimerKind
	// Txn is what the timer is about. A HorizonTimer has only its Coordinator.
	Txn twopc.Txn
	// Backoff is how often the longest time of a RetryTimer is doubled.
	Backoff uint8
}

func (t Timer) String() string {
	switch t.Kind {
	case WorkTimer:
		return fmt.Sprintf("work timer of %v", t.Txn)
	case RetryTimer:
		return fmt.Sprintf("retry timer of %v, backoff %d", t.Txn, t.Backoff)
	default:
		return fmt.Sprintf("horizon timer of %d", t.Txn.Coordinator)
	}
}

// AppendTo appends the canonical encoding to b.
func (t Timer) AppendTo(b []byte) []byte { return t.Txn.AppendTo(append(b, byte(t.Kind), t.Backoff)) }

// timers has one timer of each kind, or the zero Timer in its place.
type timers [3]Timer

// timers returns the timers that must be pending for t. They follow from the
// state, so no handler sets or stops one.
func (n *Node) timers(t twopc.Txn) (all timers) {
	phase, state := n.Phase(t), n.State(t)
	if phase == Active || state == twopc.BranchEnlisted {
		all[0] = Timer{Kind: WorkTimer, Txn: t}
	}
	if lead := n.leads.find(t); lead != nil {
		all[1] = Timer{RetryTimer, t, lead.Backoff}
	} else if phase > Active || state == twopc.BranchPrepared {
		all[1] = Timer{Kind: RetryTimer, Txn: t}
	}
	if len(n.acceptor.reports.of(t.Coordinator)) > 0 {
		all[2] = Timer{Kind: HorizonTimer, Txn: twopc.Txn{Coordinator: t.Coordinator}}
	}
	return all
}

// retime makes the pending timers of t those that its state needs.
func (n *Node) retime(t twopc.Txn, pending timers, out *machine.Output) {
	for i, needed := range n.timers(t) {
		if needed == pending[i] {
			continue
		}
		if pending[i].Kind != 0 {
			out.StopTimer(pending[i])
		}
		if needed.Kind != 0 {
			out.SetTimer(needed)
		}
	}
}

// fire handles a timer that is no longer pending.
func (n *Node) fire(timer Timer, out *machine.Output) {
	t := timer.Txn
	pending := n.timers(t)
	if timer.Kind < WorkTimer || timer.Kind > HorizonTimer || pending[timer.Kind-1] != timer {
		return
	}
	pending[timer.Kind-1] = Timer{}
	switch lead := n.leads.find(t); {
	case timer.Kind == WorkTimer:
		n.abandon(t, out)
	case timer.Kind == HorizonTimer:
		n.inquire(t.Coordinator, out)
	case n.Phase(t) == Committed:
		n.resendDecision(t, out)
	case lead != nil && lead.Ballot.Round > 0 && lead.Outbid == 0:
		n.repeatBallot(lead, out)
	default:
		n.takeOver(t, out)
	}
	n.retime(t, pending, out)
}
