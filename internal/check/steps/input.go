package steps

import (
	"encoding/binary"
	"math/rand/v2"
	"slices"

	"github.com/tenet-go/tenet/internal/check/feedback"
)

// MaxSteps is how many steps an input has at most. A fuzzer prefers long inputs,
// which find no more for their time.
const MaxSteps = 40

// Input determines a run.
type Input struct {
	// Choices are the bits that select the system, and the messages that are late.
	// Decode leaves the upper 32 at 0.
	Choices uint64
	Steps   []Step
	// Lost has a bit for each node, counted from the leader, that stays partitioned
	// in the calm phase if the target tolerates that.
	Lost uint8
}

// headerBytes are four bytes of choices, and one that selects the favorite kinds.
const headerBytes = 5

// Decode accepts any bytes. Each byte after the header is a step, whose operands also
// depend on the byte before it. So a fuzzer that changes, inserts or removes bytes
// affects only these steps and the next one.
//
// This is the meaning of the inputs that releases up to 6 have saved, so it
// must not change. [Scramble] has the later steps too.
func Decode(data []byte) Input {
	var header [headerBytes]byte
	data = data[copy(header[:], data):]
	in := Input{Choices: uint64(binary.LittleEndian.Uint32(header[:]))}
	favored := favorites(header[4])
	var previous byte
	for _, b := range data[:min(len(data), MaxSteps)] {
		kind := favored[int(b)%len(favored)]
		if int(b) < Codes {
			kind = KindOf(int(b))
		}
		operands := int(feedback.Combine(uint64(previous), uint64(b)) % (Nodes * Variants))
		in.Steps = append(in.Steps, Step{Kind: kind, Node: operands / Variants, Variant: operands % Variants})
		previous = b
	}
	return in
}

// favorites returns the two to six kinds that three quarters of all bytes stand for.
// Many bugs need several steps of one kind in a row (Groce et al., "Swarm Testing").
func favorites(mix byte) (favored []Kind) {
	for i := range 2 + mix%5 {
		kind := KindOf(int(feedback.Combine(uint64(mix), uint64(i)) % Codes))
		favored = append(favored, slices.Repeat([]Kind{kind}, kinds[kind].weight)...)
	}
	return favored
}

// Random returns random bytes for a header and at least 12 steps.
func Random(r *rand.Rand) []byte {
	data := make([]byte, headerBytes+12+r.IntN(MaxSteps-12))
	for i := range data {
		data[i] = byte(r.Uint32())
	}
	return data
}
