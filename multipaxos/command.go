package multipaxos

import (
	"fmt"
	"strings"

	"github.com/tenet-go/tenet/internal/pending"
	"github.com/tenet-go/tenet/machine"
)

// The commands to the application. They come in the order of the log, without
// gaps.
type (
	// ApplyEntries tells the application to apply chosen entries. First is the
	// slot of the first one. Requests are the proposals of this node among these
	// entries that wait for an answer, in the order in which they were made. The
	// host answers them once they are applied.
	ApplyEntries struct {
		First    Index
		Entries  []Entry
		Requests []Proposal
	}
	// RestoreSnapshot tells the application to restore its state from the
	// snapshot, after a crash or because the node has missed entries. The entries
	// that follow begin at the next slot.
	RestoreSnapshot struct{ Snapshot machine.Blob }
)

// Proposal is a proposal that waits for its answer. It was made for the slot Index
// in the node's own ballot of round Round.
type Proposal struct {
	Index Index
	Round uint64
	ID    machine.RequestID
}

// proposalQueue has the operations on Node.proposals.
var proposalQueue = pending.Proposals[Proposal]{
	Of:         func(p Proposal) pending.Proposal { return pending.Proposal{Index: p.Index, Term: p.Round, ID: p.ID} },
	NotApplied: NotApplied{}, Unknown: Unknown{},
}

func (c ApplyEntries) String() string {
	words := make([]string, len(c.Requests))
	for i, p := range c.Requests {
		words[i] = fmt.Sprintf(", request %d at %d of round %d", p.ID, p.Index, p.Round)
	}
	return fmt.Sprintf("apply from %d [%s]%s", c.First, listed(c.Entries), strings.Join(words, ""))
}

func (c RestoreSnapshot) String() string { return fmt.Sprintf("restore %v", c.Snapshot) }
