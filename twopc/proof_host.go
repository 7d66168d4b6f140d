//go:build proof

package twopc

import (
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

func is[R machine.Record](r machine.Record) bool {
	_, ok := r.(R)
	return ok
}

// batches are what a node has written since its recovery. Each has one record,
// and no two have the same entry.
type batches struct {
	entry  proof.Map[machine.Seq, entry]
	number proof.Map[entry, machine.Seq] // 0 if there is no such batch
	// synced is the last batch that is durable. The node may not know it yet.
	synced machine.Seq
}

func noBatches() batches {
	return batches{
		entry:  func(machine.Seq) entry { return entry{} },
		number: func(entry) machine.Seq { return 0 },
	}
}

func (b *batches) fit(j *journal) {
	issued, acknowledged := j.numbers.Counts()
	proof.Assert("only durable batches are acknowledged", acknowledged <= b.synced && b.synced <= issued)
	proof.Assert("the journal has the other batches", machine.Seq(len(j.records)) == issued-acknowledged)
}

// kept returns the record of a batch that is not acknowledged.
func (j *journal) kept(seq machine.Seq) (r machine.Record, ok bool) {
	if issued, acknowledged := j.numbers.Counts(); acknowledged < seq && seq <= issued {
		return j.records[seq-acknowledged-1], true
	}
	return nil, false
}

// of returns the number of the batch with an entry, or 0.
func (b *batches) of(j *journal, t Txn, kind string) machine.Seq {
	seq := b.number(entry{t, kind})
	proof.Assert("a batch has the entry that it is numbered for", seq == 0 || b.has(j, seq, entry{t, kind}))
	return seq
}

func (b *batches) has(j *journal, seq machine.Seq, e entry) bool {
	issued, _ := j.numbers.Counts()
	return 0 < seq && seq <= issued && b.entry(seq) == e
}

// write notes the batch of a step that began with the journal before. It
// returns the entry, or the zero value if there is no batch.
func (b *batches) write(before machine.Journal, j *journal, out *machine.Output) entry {
	last, _ := before.Counts()
	issued, _ := j.numbers.Counts()
	if len(out.Records) == 0 {
		proof.Assert("a step without records has no batch", issued == last)
		return entry{}
	}
	proof.Assert("a step writes one record, as the next batch", len(out.Records) == 1 && out.Seq == last+1 && issued == out.Seq)
	proof.Assert("the journal shares no memory with the host", j.isApart(out))
	e := entryOf(out.Records[0])
	b.entry, b.number = b.entry.With(issued, e), b.number.With(e, issued)
	return e
}

// waiting stands for any effects that the host has not executed yet.
type waiting struct {
	seq    machine.Seq
	record machine.Record // of batch seq
	send   machine.Send
	reply  machine.Reply
	apply  machine.Apply
}

// maxCount bounds what is counted up in steps of one.
const maxCount = 1 << 63

const (
	hostContract = "the host keeps the contract of package `machine`"
	begins       = "the cluster begins with empty storage, and no node loses its disk"
	configured   = "each node is either a coordinator or a participant, and its `Config` lists it as that"
)

// offer assumes the host's side of the contract of package machine. It returns
// the input as a value.
func (b *batches) offer(j *journal, in machine.Input, out *machine.Output) (value machine.Input) {
	cleared(out)
	proof.Assume(hostContract, j.isApart(out))
	proof.Given(func() { value = machine.Value(in) }) // in is no nil pointer
	issued, acknowledged := j.numbers.Counts()
	proof.Assume("a node writes fewer than 2^63 batches", issued < maxCount)
	switch in := value.(type) {
	case machine.Receive:
		proof.Given(func() { sent(in.From, in.Message) })
	case machine.Persisted:
		proof.Assume(hostContract, in.Seq == acknowledged+1 && in.Seq <= b.synced)
	}
	return value
}

// cleared assumes that out is empty. The assignments change nothing, but spare
// the solver the lengths.
func cleared(out *machine.Output) {
	proof.Assume(hostContract, out != nil && out.Empty())
	out.Action, out.Records, out.Sends = "", out.Records[:0], out.Sends[:0]
	out.Replies, out.Applies, out.Timers = out.Replies[:0], out.Applies[:0], out.Timers[:0]
}

// isApart reports whether the journal shares no memory with out.
func (j *journal) isApart(out *machine.Output) bool {
	return proof.Disjoint(j.records[:cap(j.records)], out.Records[:cap(out.Records)])
}
