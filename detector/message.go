package detector

import (
	"fmt"
	"strings"
	"time"

	"github.com/tenet-go/tenet/internal/wire"
	"github.com/tenet-go/tenet/machine"
)

// The messages. Each of them carries news of members, of its sender first.
type (
	// Ping asks a member for an Ack.
	Ping struct {
		// At is the reading of the clock of the node that wants to know. It comes
		// back in the Ack, which tells late answers from others.
		At time.Duration
		// For is that node if the sender only relays, and 0 otherwise.
		For  machine.NodeID
		News []News
	}
	// Ack answers a Ping or an Ask.
	Ack struct {
		At  time.Duration
		For machine.NodeID
		// Of is the member that has answered if the sender only relays, and 0
		// otherwise.
		Of   machine.NodeID
		News []News
	}
	// Ask asks a member to ping another one that does not answer the sender.
	Ask struct {
		At     time.Duration
		Target machine.NodeID
		News   []News
	}
	// Tell only carries news.
	Tell struct{ News []News }
	// Meet asks a member of a large group for all that it knows.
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
