package steps

import (
	"bytes"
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
	// Choices are the bits that select the system. Only extended inputs set the
	// upper 32.
	Choices uint64
	Steps   []Step
	// Lost has a bit for each node, counted from the leader, that stays partitioned
	// in the calm phase if the target tolerates that.
	Lost uint8
}

// headerBytes are four bytes of choices, and one that selects the favorite kinds.
const headerBytes = 5

// An extended input begins with a mark, four more bytes of choices, and a byte for
// Input.Lost. A basic input follows, whose steps may be of any kind. All bytes had
// a meaning before there were extended inputs, so the mark is long enough that no
// saved input has it by chance.
const (
	extendedMark   = "\xf7ex\x02"
	extensionBytes = 5
)

// Decode accepts any bytes. Each byte after the header is a step, whose operands also
// depend on the byte before it. So a fuzzer that changes, inserts or removes bytes
// affects only these steps and the next one.
func Decode(data []byte) Input {
	data, extended := bytes.CutPrefix(data, []byte(extendedMark))
	if !extended {
		return decode(data, Codes)
	}
	var extension [extensionBytes]byte
	data = data[copy(extension[:], data):]
	in := decode(data, AllCodes)
	in.Choices |= uint64(binary.LittleEndian.Uint32(extension[:])) << 32
	in.Lost = extension[4]
	return in
}

// decode decodes a header, and steps with that many codes.
func decode(data []byte, codes int) Input {
	var header [headerBytes]byte
	data = data[copy(header[:], data):]
	in := Input{Choices: uint64(binary.LittleEndian.Uint32(header[:]))}
	favored := favorites(header[4], codes)
	var previous byte
	for _, b := range data[:min(len(data), MaxSteps)] {
		kind := favored[int(b)%len(favored)]
		if int(b) < codes {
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
func favorites(mix byte, codes int) (favored []Kind) {
	for i := range 2 + mix%5 {
		kind := KindOf(int(feedback.Combine(uint64(mix), uint64(i)) % uint64(codes)))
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

// RandomExtended returns a random extended input.
func RandomExtended(r *rand.Rand) []byte {
	data := binary.LittleEndian.AppendUint32([]byte(extendedMark), r.Uint32())
	var lost byte
	if r.IntN(3) > 0 {
		lost = byte(r.Uint32())
	}
	data = append(append(data, lost), Random(r)...)
	// A real cluster is idle most of the time, so a fault often finds it so.
	if r.IntN(3) == 0 {
		data[len(data)-1] = byte(Codes + r.IntN(kinds[Wait].weight))
	}
	return data
}
