//go:build proof

package twopc

import (
	"errors"

	"github.com/tenet-go/tenet/internal/proof"
	"github.com/tenet-go/tenet/machine"
)

// entry is a record as the rules name it.
type entry struct {
	txn  Txn
	kind string
}

func entryOf(r machine.Record) entry {
	switch r := r.(type) {
	case EpochRecord:
		return entry{Txn{Epoch: r.Epoch}, "epoch"}
	case CommitRecord:
		return entry{r.Txn, "commit"}
	case EndRecord:
		return entry{r.Txn, "end"}
	case PreparedRecord:
		return entry{r.Txn, "prepared"}
	case CommittedRecord:
		return entry{r.Txn, "committed"}
	case AbortedRecord:
		return entry{r.Txn, "aborted"}
	case ForgottenRecord:
		return entry{r.Txn, "forgotten"}
	}
	return entry{}
}

// batches are what a node has written since its recovery. Each has one record,
// and no two have the same entry.
type batches struct {
	entry  proof.Map[machine.Seq, entry]
	number proof.Map[entry, machine.Seq] // 0 if there is no such batch
}

func noBatches() batches {
	return batches{
		entry:  func(machine.Seq) entry { return entry{} },
		number: func(entry) machine.Seq { return 0 },
	}
}

// fits says that the journal has the batches that are not acknowledged.
func (j *journal) fits(h proof.Host) {
	issued, acknowledged := j.numbers.Counts()
	proof.Assert("the journal counts the batches", issued == h.Issued && acknowledged == h.Acknowledged && h.Partial == 0)
	proof.Assert("the journal has the batches in flight", machine.Seq(len(j.records)) == issued-acknowledged)
}

// kept returns the record of a batch that is not acknowledged.
func (j *journal) kept(seq machine.Seq) (r machine.Record, ok bool) {
	if issued, acknowledged := j.numbers.Counts(); acknowledged < seq && seq <= issued {
		return j.records[seq-acknowledged-1], true
	}
	return nil, false
}

// of returns the number of the batch with an entry, or 0.
func (b batches) of(h proof.Host, t Txn, kind string) machine.Seq {
	seq := b.number(entry{t, kind})
	proof.Assert("a batch has the entry that it is numbered for", seq == 0 || b.has(h, seq, entry{t, kind}))
	return seq
}

func (b batches) has(h proof.Host, seq machine.Seq, e entry) bool {
	return 0 < seq && seq <= h.Issued && b.entry(seq) == e
}

// write notes the batch of a step. It returns the entry, or the zero value if
// there is no batch.
func (b *batches) write(out *machine.Output) entry {
	if len(out.Records) == 0 {
		return entry{}
	}
	e := entryOf(out.Records[0])
	b.entry = b.entry.With(out.Seq, e)
	b.number = b.number.With(e, out.Seq)
	return e
}

// focus is the key of the invariants: any transaction, and any batch.
type focus struct {
	txn Txn
	seq machine.Seq
}

// recorded returns the key of a record.
func recorded(w proof.Write, key focus) focus { return focus{entryOf(w.Record).txn, key.seq} }

// maxCount bounds what is counted up in steps of one.
const maxCount = 1 << 63

const (
	begins     = "the cluster begins with empty storage, and no node loses its disk"
	configured = "each node is either a coordinator or a participant, and its `Protocol` from `New` lists it as that"
)

func constructor() proof.Constructor { return proof.Constructs(New, nil, isBuilt) }

func isBuilt(p *Protocol) {
	proof.Assert("the nodes are in order", p.coordinators.ascends() && p.participants.ascends())
	checkedCoordinators(p, nil, len(p.coordinators))
}

//proof:trusted errors.Join it has no effects
func joinContract(errs []error) error { return errors.Join(errs...) }

//proof:loop New 1
func checkedCoordinators(p *Protocol, wrong []error, done int) {
	if len(wrong) == 0 {
		proof.Each(0, done, func(i int) { proof.Assert("no coordinator is a participant", !p.participants.lists(p.coordinators[i])) })
	}
}

// Storage rejects only corrupt records, and no node writes one.
//
//proof:unreachable (*CoordinatorStorage).Add r.Epoch != s.epoch + 1
//proof:unreachable (*CoordinatorStorage).Add s.commits.find(r.Txn) != nil
//proof:unreachable (*CoordinatorStorage).Add s.commits.find(r.Txn) == nil
//proof:unreachable (*CoordinatorStorage).Add !(case EndRecord:)
//proof:unreachable (*ParticipantStorage).Add !(case ForgottenRecord:)
//proof:unreachable (*ParticipantStorage).Add !(legal)
func _() {}

// Only the compaction of records writes an EpochsRecord, and it is not covered.
//
//proof:unreachable (*CoordinatorStorage).Add case EpochsRecord:
func _() {}
