package shard

import (
	"cmp"
	"fmt"

	"github.com/tenet-go/tenet/kv"
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/twopc"
)

// ID identifies a transaction through all its attempts, and is its age.
type ID struct {
	// Time is when the transaction began, by any clock. It decides only who goes
	// first.
	Time uint64
	// Number must differ from that of all other transactions. Draw it at random.
	Number uint64
}

// Compare orders transactions from old to young.
func (id ID) Compare(other ID) int {
	return cmp.Or(cmp.Compare(id.Time, other.Time), cmp.Compare(id.Number, other.Number))
}

func (id ID) String() string { return fmt.Sprintf("%d.%d", id.Time, id.Number) }

// Request is a command on its way to a shard.
type Request struct {
	Shard   int
	Command Command
}

// Command is a command to a State: one of the types below.
type Command interface {
	// AppendTo appends the encoding, which is what is given to the log.
	AppendTo(b []byte) []byte
}

// Question is a Command that changes nothing. It needs no entry in the log: any
// state may answer it that has all that was acknowledged before it was asked.
type Question interface {
	Command
	question()
}

// Seen is what an attempt has read in a shard.
type Seen struct {
	Spans Spans
	// Revision is one in which the spans were as they were read.
	Revision uint64
}

// Part is what an attempt commits in one shard.
type Part struct {
	ID   ID
	Seen Seen
	// Txn is carried out if what was seen is unchanged. In a transaction over
	// several shards it has only Then, with plain puts and deletions.
	Txn kv.Txn
}

// The commands.
type (
	// Open tells a shard its place. The first one counts for ever. Until then the
	// shard has no keys.
	Open struct {
		Splits Splits
		Shard  int
	}

	// Look asks whether what was seen is unchanged, and reads Get unless it is
	// zero. It is Blocked by branches that write one of these keys.
	Look struct {
		Seen Seen
		Get  kv.Op
	}
	// Recall reads a span as the transactions before an era have left it. It is
	// Blocked until the shard has reached the era, and by branches of earlier eras
	// that write one of the keys. Any state may answer it, however old.
	Recall struct {
		Span kv.Span
		Era  uint64
	}
	// Advance brings the shard to an era, unless it is there already.
	Advance struct{ Era uint64 }

	// Claim adds to what a transaction claims, and answers as Wait does.
	Claim struct {
		ID ID
		Footprint
	}
	// Wait is Blocked while a branch or an older claim conflicts with the claim of
	// a transaction.
	Wait struct{ ID ID }
	// Renew shows that the driver of a transaction lives: see Errand.
	Renew struct{ ID ID }
	// Release drops the claim of a transaction.
	Release struct{ ID ID }

	// Prepare makes a part a branch of Txn, which holds its locks until the
	// decision. The outcome Done is the vote yes, any other the vote no.
	Prepare struct {
		Txn  twopc.Txn
		Part Part
	}
	// Commit commits a part. If the transaction has parts in other shards, this one
	// is its home, and decides by their votes.
	Commit struct {
		Part Part
		// Epoch is the epoch of the Txn that the others were asked to prepare.
		Epoch uint64
		// Votes are in the order of their shards.
		Votes []Vote
		// Era is the latest in which a branch was prepared.
		Era uint64
	}
	// Deliver brings a twopc.Decision, twopc.Ack or twopc.Inquiry from a shard.
	Deliver struct {
		From    int
		Message machine.Message
		// Era is that of the transaction, in a decision to commit.
		Era uint64
	}

	// Maintain carries out a kv.Compact or kv.Resize.
	Maintain struct{ Action kv.Action }
)

// Vote is how a shard has answered Prepare.
type Vote struct {
	Shard int
	Yes   bool
}

func (Look) question()   {}
func (Recall) question() {}
func (Wait) question()   {}

// Outcome says what became of a command.
type Outcome byte

// The outcomes. After any but Done no key has changed.
const (
	// Malformed means that the bytes were no command, or one that is refused.
	Malformed Outcome = iota
	// Done means that the command was carried out.
	Done
	// Blocked means that a branch or the claim of an older transaction is in the way.
	Blocked
	// Stale means that what was seen has changed, or that what was to be recalled
	// is forgotten.
	Stale
	// Aborted means that a vote was no, or that the epoch is over.
	Aborted
	// Full means that kv.Limits leave no room for a part.
	Full
	// Foreign means that the keys are not those of this shard, or that the shard
	// was opened with another place.
	Foreign
)

var outcomes = [...]string{"malformed", "done", "blocked", "stale", "aborted", "full", "foreign"}

func (o Outcome) String() string {
	if int(o) >= len(outcomes) {
		return fmt.Sprintf("outcome %d", o)
	}
	return outcomes[o]
}

// Answer is what a State answers.
type Answer struct {
	Outcome Outcome
	// Era is that of the shard after the command.
	Era uint64
	// Epoch is that of its coordinator. Only Commit tells it.
	Epoch uint64
	// Keys is what the keys have answered to Look, Recall, Commit or Maintain.
	Keys kv.Answer
	// Sends are commands that whoever has the answer should bring to other shards.
	Sends []Request
}

// Coordinator returns the node that the coordinator of a shard is in package
// twopc.
func Coordinator(shard int) machine.NodeID { return machine.NodeID(2 * shard) }

// participant does the same for its participant.
func participant(shard int) machine.NodeID { return Coordinator(shard) + 1 }

// OfNode returns the shard of a coordinator or participant.
func OfNode(id machine.NodeID) int { return int(id / 2) }

func (p *Part) footprint() Footprint {
	f := Footprint{Reads: p.Seen.Spans}
	f.add(&p.Txn)
	return f
}

// plain reports whether a transaction is certain to be carried out if there is
// room: it has only puts and deletions that depend on nothing.
func plain(t *kv.Txn) bool {
	for _, o := range t.Then {
		if o != kv.Put(o.Key, o.Value) && o != kv.Delete(o.Span) {
			return false
		}
	}
	return len(t.If)+len(t.Else) == 0
}
