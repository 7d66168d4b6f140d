package machine

import (
	"encoding/binary"
	"fmt"
)

// Seq numbers a machine's batches 1, 2, 3... since its recovery. In an effect's
// After field, 0 means no dependency.
type Seq uint64

// Journal counts a machine's batches. Its encoding is relative to the last
// acknowledged batch, so machines that differ only in their number of past
// writes are equal.
type Journal struct{ issued, durable Seq }

// Next numbers the next batch.
func (j *Journal) Next() Seq {
	j.issued++
	return j.issued
}

// Last returns the number of the batch issued last, or 0 if everything is
// durable. It is the After of an effect that waits for everything written so
// far.
func (j *Journal) Last() Seq {
	if j.issued == j.durable {
		return 0
	}
	return j.issued
}

// Outstanding counts the batches in flight.
func (j *Journal) Outstanding() int { return int(j.issued - j.durable) }

// Acknowledge records that the oldest batch in flight is durable. It panics for
// any other number, because the host broke the contract.
func (j *Journal) Acknowledge(seq Seq) {
	if seq != j.durable+1 || seq > j.issued {
		panic(fmt.Sprintf("machine: batch %d was acknowledged, expected %d of %d", seq, j.durable+1, j.issued))
	}
	j.durable = seq
}

// AppendTo appends how many batches are in flight.
func (j *Journal) AppendTo(b []byte) []byte {
	return binary.AppendUvarint(b, uint64(j.issued-j.durable))
}
