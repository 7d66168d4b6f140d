//go:build proof

package raft

// The adapters, through which the users of package replog see requests and outputs.

import (
	"github.com/tenet-go/tenet/internal/proof"
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/rsm/replog"
)

//proof:theorem
func requestsAreTranslated(p *Protocol, data string, s machine.Blob, members []replog.Member) {
	proof.Assert("a proposal has its command", p.Propose(data) == machine.Op(Propose{data}))
	proof.Assert("a read is a read", is[Read](p.ReadIndex()))
	change, isChange := p.Change(members).(ChangeMembers)
	proof.Assert("a change has its members", isChange && proof.Same(change.Members, members))
	snapshot := TakeSnapshot{Index: s.Index, Size: s.Size, Handle: s.Handle}
	proof.Assert("a snapshot has its index and its bytes", p.TakeSnapshot(s) == machine.Op(snapshot))
	proof.Assert("so has its replacement", p.ReplaceSnapshot(s) == machine.Op(ReplaceSnapshot(snapshot)))
}

//proof:theorem
func answersAreTranslated(i Index) {
	proof.Assert("Unknown tells nothing", Unknown{}.Answer().Outcome == replog.Unknown)
	proof.Assert("NotApplied has no effect", NotApplied{}.Answer().Outcome == replog.Nothing)
	proof.Assert("a failed read has no index", ReadFailed{}.Answer().Outcome == replog.Nothing)
	proof.Assert("a read has its index", ReadAt{i}.Answer() == replog.Answer{Outcome: replog.Done, Index: i})
	proof.Assert("a snapshot has its index", SnapshotTaken{i}.Answer() == replog.Answer{Outcome: replog.Done, Index: i})
	proof.Assert("a change has its index", MembersChanged{i}.Answer() == replog.Answer{Outcome: replog.Done, Index: i})
	proof.Assert("a transfer succeeds", LeadershipTransferred{}.Answer().Outcome == replog.Done)
	proof.Assert("a transfer fails", TransferFailed{}.Answer().Outcome == replog.Nothing)
}

//proof:theorem
func snapshotsAreTranslated(s SnapshotMeta) {
	blob := RestoreSnapshot{s}.Restored()
	proof.Assert("a restored snapshot has its index and its bytes", blob.Index == s.Index && blob.Size == s.Size && blob.Handle == s.Handle)
}

// reader is an application that ranges over committed entries.
type reader struct {
	count   int // of the entries that it has got
	stopped bool
}

//proof:theorem
func entriesAreTranslated(c ApplyEntries, stopsAt int) {
	if c.First >= 1<<63+1<<62 {
		return // mayApply excludes such an index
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
	proof.Assert("only a command has data", e.Internal == (entry.Kind != Command) && (e.Data == entry.Data && !e.Internal || e.Data == "" && e.Internal))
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
