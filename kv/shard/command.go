package shard

import (
	"cmp"
	"fmt"

	"github.com/tenet-go/tenet/kv"
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/twopc"
)

// ID identifies a transaction across all its attempts and determines its age.
type ID struct {
	// Time is when the transaction began, on any clock. It affects only priority.
	Time uint64
	// Number must be unique among transactions. Choose it at random, or count
	// up from a random value.
	Number uint64
}

// Compare orders transactions from old to young.
func (id ID) Compare(other ID) int {
	return cmp.Or(cmp.Compare(id.Time, other.Time), cmp.Compare(id.Number, other.Number))
}

func (id ID) String() string { return fmt.Sprintf("%d.%d", id.Time, id.Number) }

// Request is a command addressed to a shard.
type Request struct {
	Shard   int
	Command Command
}

// Command is a command to a [State].
type Command interface {
	// AppendTo appends the binary encoding, which is proposed to the log.
	AppendTo(b []byte) []byte
}

// Question is a read-only Command. It needs no log entry; a linearizable read
// of any replica can execute it.
type Question interface {
	Command
	question()
}

// Seen is the read set of an attempt in one shard.
type Seen struct {
	Spans Spans
	// Revision is a revision at which the spans had the values that were read.
	Revision uint64
}

// Part is the portion of an attempt that commits in one shard.
type Part struct {
	ID   ID
	Seen Seen
	// Txn is executed if the read set is unchanged. In a cross-shard transaction
	// it has only Then, with plain puts and deletes.
	Txn kv.Txn
}

// The commands.
type (
	// Open assigns a shard its key range. The first Open is permanent; until then
	// the shard owns no keys.
	Open struct {
		Splits Splits
		Shard  int
	}

	// Look validates a read set and executes Get, unless Get is zero. It is
	// Blocked by branches that write any of those keys.
	Look struct {
		Seen Seen
		Get  kv.Op
	}
	// Recall is a snapshot read: it returns a span as written by the transactions
	// before an era. It is Blocked until the shard reaches the era, and by
	// branches of earlier eras that write any of the keys. Even a stale replica
	// may execute it.
	Recall struct {
		Span kv.Span
		Era  uint64
	}
	// Advance raises the shard's era to at least Era.
	Advance struct{ Era uint64 }

	// Claim extends a transaction's claim and responds like Wait.
	Claim struct {
		ID ID
		Footprint
	}
	// Wait is Blocked while a branch or an older claim conflicts with the claim of
	// a transaction.
	Wait struct{ ID ID }
	// Renew signals that a transaction's driver is alive. See [Errand].
	Renew struct{ ID ID }
	// Release drops the claim of a transaction.
	Release struct{ ID ID }

	// Prepare turns a part into a branch of Txn, which holds its locks until the
	// decision. The outcome Done is a yes vote; any other is a no vote.
	Prepare struct {
		Txn  twopc.Txn
		Part Part
	}
	// Commit commits a part. If the transaction has parts in other shards, this
	// shard is its home and decides from their votes.
	Commit struct {
		Part Part
		// Epoch is the epoch under which the other parts were prepared.
		Epoch uint64
		// Votes are sorted by shard.
		Votes []Vote
		// Era is the latest era in which a branch was prepared.
		Era uint64
	}
	// Deliver carries a twopc.Decision, twopc.Ack or twopc.Inquiry from another
	// shard.
	Deliver struct {
		From    int
		Message machine.Message
		// Era is the transaction's era, in a commit decision.
		Era uint64
	}

	// Maintain executes a kv.Compact, kv.Resize, kv.Grant, kv.Renew or
	// kv.Revoke. A Revoke is Blocked by branches that lock keys of the lease.
	// Release 2 has only the first two.
	Maintain struct{ Action kv.Action }
)

// Vote is a shard's response to Prepare.
type Vote struct {
	Shard int
	Yes   bool
}

func (Look) question()   {}
func (Recall) question() {}
func (Wait) question()   {}

// Outcome is the status of a command.
type Outcome byte

// The outcomes. Only Done can mean that a key has changed.
const (
	// Malformed means that the command could not be decoded or is invalid.
	Malformed Outcome = iota
	// Done means that the command was executed.
	Done
	// Blocked means that the command conflicts with a branch or with an older
	// transaction's claim.
	Blocked
	// Stale means that the read set has changed, or that the snapshot has been
	// compacted.
	Stale
	// Aborted means that a shard voted no, or that the epoch has ended.
	Aborted
	// Full means that the part would exceed kv.Limits.
	Full
	// Foreign means that the keys belong to another shard, or that the shard was
	// opened with a different key range.
	Foreign
	// Moved means that the shard does not serve its keys, because of a handoff.
	Moved
)

var outcomes = [...]string{"malformed", "done", "blocked", "stale", "aborted", "full", "foreign", "moved"}

func (o Outcome) String() string {
	if int(o) >= len(outcomes) {
		return fmt.Sprintf("outcome %d", o)
	}
	return outcomes[o]
}

// Answer is a [State]'s response to a command.
type Answer struct {
	Outcome Outcome
	// Era is the shard's era after the command.
	Era uint64
	// Epoch is the epoch of the shard's coordinator. Only Commit sets it.
	Epoch uint64
	// Keys is the key-value result of a Look, Recall, Changes, Commit or Maintain.
	Keys kv.Answer
	// Sends holds follow-up commands that the caller should deliver to other
	// shards.
	Sends []Request
}

// Coordinator returns the twopc node ID of a shard's coordinator.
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

// plain reports whether a transaction is certain to be executed if there is
// room: it has only puts and deletions that depend on nothing.
func plain(t *kv.Txn) bool {
	for _, o := range t.Then {
		if o != kv.Put(o.Key, o.Value) && o != kv.Delete(o.Span) {
			return false
		}
	}
	return len(t.If)+len(t.Else) == 0
}
