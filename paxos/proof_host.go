//go:build proof

package paxos

import (
	"github.com/tenet-go/tenet/internal/proof"
	"github.com/tenet-go/tenet/machine"
)

// disk is the storage of a node, of type S, with the records in flight. Each batch
// has one record, so a crash leaves the storage after some batch.
type disk[S comparable] struct {
	record proof.Map[machine.Seq, machine.Record]
	after  proof.Map[machine.Seq, S]
	// synced is the last batch that is durable. The node may not know it yet.
	synced machine.Seq
}

func newDisk[S comparable](storage S) disk[S] {
	return disk[S]{
		record: func(machine.Seq) machine.Record { return nil },
		after:  func(machine.Seq) S { return storage },
	}
}

// durable is a pointer to S that can add records.
type durable[S any] interface {
	*S
	Add(machine.Record) error
}

// fits says that the records in flight lead from the disk to the node's state.
func fits[S comparable, P durable[S]](d disk[S], j *machine.Journal, state S) {
	issued, acknowledged := j.Counts()
	proof.Assert("the journal counts the batches", acknowledged <= d.synced && d.synced <= issued)
	proof.Assert("the node has the state after its last batch", d.after(issued) == state)
	proof.Each(d.synced, issued, func(seq machine.Seq) {
		storage := d.after(seq)
		proof.Assert("storage accepts each record", P(&storage).Add(d.record(seq+1)) == nil)
		proof.Assert("each record leads to the next state", storage == d.after(seq+1))
	})
}

// note adds the batch of a step that began with the journal before.
func (d *disk[S]) note(before, j *machine.Journal, out *machine.Output, state S) {
	last, _ := before.Counts()
	issued, _ := j.Counts()
	if len(out.Records) == 0 {
		proof.Assert("a step without records has no batch", issued == last)
		return
	}
	proof.Assert("a step writes one record, as the next batch", len(out.Records) == 1 && out.Seq == last+1 && issued == out.Seq)
	d.record, d.after = d.record.With(out.Seq, out.Records[0]), d.after.With(out.Seq, state)
}

// maxCount bounds what is counted up in steps of one.
const maxCount = 1 << 63

// offer assumes the host's side of the contract of package machine, and returns the
// input as a value.
func offer(in machine.Input, out *machine.Output, j *machine.Journal, synced machine.Seq) (value machine.Input) {
	const contract = "the host keeps the contract of package `machine`"
	proof.Assume(contract, out != nil && out.Empty())
	proof.Given(func() { value = machine.Value(in) }) // the contract excludes a nil pointer
	issued, acknowledged := j.Counts()
	proof.Assume("a node writes fewer than 2^63 batches", issued < maxCount)
	if p, ok := value.(machine.Persisted); ok {
		proof.Assume(contract, p.Seq > acknowledged && p.Seq-1 == acknowledged && p.Seq <= synced)
	}
	return value
}

const configured = "all nodes have the same `Config`, which `New` has accepted and which lists them"

// lists assumes that a node is in a list of the configuration.
func lists(nodes []machine.NodeID, id machine.NodeID) {
	proof.Assume(configured, proof.Exists(0, len(nodes), func(i int) bool { return nodes[i] == id }))
	proof.Assume(configured, proof.Forall(0, len(nodes), func(j int) bool {
		return proof.Forall(0, j, func(i int) bool { return nodes[i] < nodes[j] })
	}))
}

// begins is the hypothesis of a cluster's first start.
func begins(rounds disks) {
	proof.Assume("the cluster begins with empty storage, and no proposer loses its disk",
		proof.Holds(`Init`) && proof.All(func(id machine.NodeID) bool { return rounds(id) == 0 }))
}
