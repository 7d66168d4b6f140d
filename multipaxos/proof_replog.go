//go:build proof

package multipaxos

// The adapters, through which the users of package replog see proposals and their outcomes.

import (
	"github.com/tenet-go/tenet/internal/proof"
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/rsm/replog"
)

//proof:theorem
func proposalsAreTranslated(p *Protocol, data string) {
	proof.Assert("a proposal has its command", p.Propose(data) == machine.Op(Propose{data}))
	proof.Assert("Unknown tells nothing", Unknown{}.Answer().Outcome == replog.Unknown)
	proof.Assert("NotApplied has no effect", NotApplied{}.Answer().Outcome == replog.Nothing)
}

//proof:theorem
func snapshotsAreTranslated(p *Protocol, s machine.Blob) {
	proof.Assert("a snapshot is taken as it is", p.TakeSnapshot(s) == machine.Op(TakeSnapshot{s}))
	proof.Assert("so is its replacement", p.ReplaceSnapshot(s) == machine.Op(ReplaceSnapshot{s}))
	proof.Assert("a snapshot is restored as it is", RestoreSnapshot{s}.Restored() == s)
}

// reader is an application that ranges over chosen entries.
type reader struct {
	count   int // of the entries that it has got
	stopped bool
}

//proof:theorem
func entriesAreTranslated(c ApplyEntries, stopsAt int) {
	if c.First >= 1<<63+1<<62 {
		return // mayApply excludes such a slot
	}
	r := &reader{}
	c.Committed()(func(e replog.Entry) bool {
		proof.Assert("no entry follows the last, or a break", r.count < len(c.Entries) && !r.stopped)
		c.hasAt(r.count, e)
		r.count++
		r.stopped = r.count == stopsAt
		return !r.stopped
	})
	proof.Assert("the application gets all entries", r.stopped || r.count == len(c.Entries))
}

// hasAt says that e stands for entry i of the command.
func (c ApplyEntries) hasAt(i int, e replog.Entry) {
	entry := c.Entries[i]
	proof.Assert("the entries come in order", e.Index == c.First+Index(i))
	if entry.Ballot.Round > 0 {
		proof.Assert("a command has its data", !e.Internal && e.Data == entry.Data)
	} else {
		proof.Assert("any other entry has none", e.Internal && e.Data == "")
	}
	proof.Assert("an entry answers only its own request", e.Request == 0 || proof.Exists(0, len(c.Requests), func(k int) bool {
		return c.Requests[k].ID == e.Request && c.Requests[k].Index == e.Index
	}))
}

//proof:loop (ApplyEntries).Committed$1 1
func committedEntriesLoop(r *reader, requests, requests0 []Proposal, done int) {
	proof.Assert("the application has the entries so far", r.count == done && !r.stopped)
	answered := len(requests0) - len(requests)
	proof.Assert("the requests are taken in order", answered >= 0 && proof.Same(requests, requests0[answered:]))
}
