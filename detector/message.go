package detector

import (
	"fmt"
	"strings"
	"time"

	"github.com/tenet-go/tenet/internal/wire"
	"github.com/tenet-go/tenet/machine"
)

// The messages. Each carries membership updates, beginning with the sender's.
type (
	// Ping requests an Ack.
	Ping struct {
		// At is the prober's clock reading. The Ack echoes it, so that the prober
		// can recognize a late response.
		At time.Duration
		// For is the prober in an indirect probe, and 0 otherwise.
		For  machine.NodeID
		News []News
	}
	// Ack is the response to a Ping or an Ask.
	Ack struct {
		At  time.Duration
		For machine.NodeID
		// Of is the member that responded to an indirect probe, and 0 otherwise.
		Of   machine.NodeID
		News []News
	}
	// Ask requests an indirect probe of a member that has not responded to the
	// sender (SWIM's ping-req).
	Ask struct {
		At     time.Duration
		Target machine.NodeID
		News   []News
	}
	// Tell carries only membership updates.
	Tell struct{ News []News }
	// Meet requests the full member list from a member of a large group.
	Meet struct{ News []News }
	// Beat is a heartbeat.
	Beat struct{ News []News }
)

func told(news []News) string {
	parts := make([]string, len(news))
	for i, n := range news {
		parts[i] = n.String()
	}
	return strings.Join(parts, "; ")
}

func (m Ping) String() string {
	return fmt.Sprintf("ping at %v for %d (%s)", m.At, m.For, told(m.News))
}
func (m Ack) String() string {
	return fmt.Sprintf("ack at %v for %d of %d (%s)", m.At, m.For, m.Of, told(m.News))
}
func (m Ask) String() string {
	return fmt.Sprintf("ask %d at %v (%s)", m.Target, m.At, told(m.News))
}
func (m Tell) String() string { return fmt.Sprintf("tell (%s)", told(m.News)) }
func (m Meet) String() string { return fmt.Sprintf("meet (%s)", told(m.News)) }
func (m Beat) String() string { return fmt.Sprintf("beat (%s)", told(m.News)) }

// The first byte of each message.
const (
	tagPing = iota + 1
	tagAck
	tagAsk
	tagTell
	tagBeat
	tagMeet
)

// AppendTo appends the canonical encoding to b.
func (m Ping) AppendTo(b []byte) []byte {
	return wire.AppendList(wire.AppendUints(append(b, tagPing), uint64(m.At), uint64(m.For)), m.News)
}

// AppendTo appends the canonical encoding to b.
func (m Ack) AppendTo(b []byte) []byte {
	return wire.AppendList(wire.AppendUints(append(b, tagAck), uint64(m.At), uint64(m.For), uint64(m.Of)), m.News)
}

// AppendTo appends the canonical encoding to b.
func (m Ask) AppendTo(b []byte) []byte {
	return wire.AppendList(wire.AppendUints(append(b, tagAsk), uint64(m.At), uint64(m.Target)), m.News)
}

// AppendTo appends the canonical encoding to b.
func (m Tell) AppendTo(b []byte) []byte { return wire.AppendList(append(b, tagTell), m.News) }

// AppendTo appends the canonical encoding to b.
func (m Meet) AppendTo(b []byte) []byte { return wire.AppendList(append(b, tagMeet), m.News) }

// AppendTo appends the canonical encoding to b.
func (m Beat) AppendTo(b []byte) []byte { return wire.AppendList(append(b, tagBeat), m.News) }
