package message

import (
	"fmt"

	"github.com/tenet-go/tenet/internal/wire"
)

// ClockQuery requests a Clock from another node.
type ClockQuery struct{}

func (ClockQuery) String() string { return "read the clock" }

// AppendTo appends the encoding to b.
func (ClockQuery) AppendTo(b []byte) []byte { return append(b, tagClockQuery) }

// Clock is a reading of a node's wall clock, in milliseconds since 1970. It is not 0.
type Clock uint64

func (c Clock) String() string { return fmt.Sprintf("the clock shows %d", uint64(c)) }

// AppendTo appends the encoding to b.
func (c Clock) AppendTo(b []byte) []byte {
	b = append(b, tagClock)
	return wire.AppendUint(b, c)
}
