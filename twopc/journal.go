package twopc

import (
	"slices"

	"github.com/tenet-go/tenet/internal/wire"
	"github.com/tenet-go/tenet/machine"
)

// journal numbers the batches of a machine, each of one record, and remembers
// those in flight.
type journal struct {
	numbers machine.Journal
	records []machine.Record
}

// write makes the host write r. It returns the number that effects need to wait
// for r.
func (j *journal) write(r machine.Record, out *machine.Output) machine.Seq {
	seq := j.numbers.Next()
	out.Persist(seq, r)
	j.records = append(j.records, r)
	return seq
}

// acknowledge returns the oldest record in flight, which is durable.
func (j *journal) acknowledge(seq machine.Seq) machine.Record {
	j.numbers.Acknowledge(seq)
	oldest := j.records[0]
	j.records = slices.Delete(j.records, 0, 1)
	return oldest
}

func (j *journal) clone() journal {
	return journal{j.numbers, slices.Clone(j.records)}
}

func (j *journal) appendTo(b []byte) []byte {
	return wire.AppendList(b, j.records)
}
