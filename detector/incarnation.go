package detector

import (
	"encoding/binary"
	"fmt"
)

// Incarnation is the version of a member's status. It combines a restart
// counter ([Incarnation.Life]) and a refutation counter ([Incarnation.Turn]),
// and prints as "life.turn". Later incarnations are greater.
type Incarnation uint64

// first is a member's initial incarnation. Other members assume it until they
// learn of a later one.
const first = Incarnation(1 << turns)

// MaxLife is the maximum restart counter. A message with a higher one is
// malformed, because the member could not refute it.
const MaxLife = 1<<31 - 1

const turns = 32 // bits

// NewIncarnation returns the incarnation with restart counter life and
// refutation counter turn.
func NewIncarnation(life, turn uint32) Incarnation {
	return Incarnation(life)<<turns | Incarnation(turn)
}

// Life returns the restart counter: how often the member's process has started.
func (i Incarnation) Life() uint32 { return uint32(i >> turns) }

// Turn returns the refutation counter: how often the member has refuted a false
// status since it last started.
func (i Incarnation) Turn() uint32 { return uint32(i) }

func (i Incarnation) String() string { return fmt.Sprintf("%d.%d", i.Life(), i.Turn()) }

// AppendTo appends the canonical encoding to b.
func (i Incarnation) AppendTo(b []byte) []byte {
	return binary.AppendUvarint(binary.AppendUvarint(b, uint64(i.Life())), uint64(i.Turn()))
}
