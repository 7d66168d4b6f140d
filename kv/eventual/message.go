package eventual

import (
	"fmt"
	"strings"

	"github.com/tenet-go/tenet/machine"
)

// Packet is all that a node has to tell another one after a burst of inputs. It
// is the only machine.Message of the protocol.
type Packet struct {
	// Epoch is that of the sender.
	Epoch    Epoch
	Messages []Message
}

func (p Packet) String() string {
	words := make([]string, len(p.Messages))
	for i, m := range p.Messages {
		words[i] = m.String()
	}
	return fmt.Sprintf("%s in %v", strings.Join(words, " and "), p.Epoch)
}

// Message is a part of a packet: Put, Ack, Get, Got, Digest, Root, Pull, Sums,
// Page, Done or Ring.
type Message interface {
	machine.Data
	// size is about the number of bytes of the encoding.
	size() int
}

// The messages of reads and writes.
type (
	// Put asks a node to merge an entry into its own.
	Put struct {
		Request machine.RequestID
		Entry   Entry
	}
	// Ack says that the entry of a Put is durable.
	Ack struct{ Request machine.RequestID }
	// Get asks for the entry of a key.
	Get struct {
		Request machine.RequestID
		Key     string
	}
	// Got answers a Get.
	Got struct {
		Request machine.RequestID
		Entry   Entry
	}
)

// Purpose says what a sweep is for.
type Purpose uint8

// The purposes. All but Repair also transfer tombstones where the siblings agree.
const (
	// Repair is anti-entropy between two owners.
	Repair Purpose = iota
	// Handoff brings an owner what a node has of a partition that it does not own.
	Handoff
	// Join brings a new owner what a previous owner has.
	Join
	// JoinBehind is a Join during which the giver has come to cover more writes.
	// It may have removed tombstones that the taker has not got, so a Rejoin
	// follows.
	JoinBehind
	// Rejoin is the second and last sweep of a new owner.
	Rejoin
)

func (p Purpose) String() string {
	return [...]string{"repair", "handoff", "join", "join behind", "rejoin"}[p]
}

// Sweep is one pass through a partition, in which a taker gets from a giver the
// ranges that differ, one after the other. All its state is in its messages: each
// says that the taker has all that comes before the message's range.
type Sweep struct {
	Partition int
	Purpose   Purpose
	// Promise are the writes that the giver covered when the sweep began. The taker
	// covers them when it ends.
	Promise Dots
	// Start is the sum of the giver's partition when a Handoff began.
	Start Sum
}

func (s Sweep) String() string {
	return fmt.Sprintf("%v of partition %d for %v from %v", s.Purpose, s.Partition, s.Promise, s.Start)
}

// The messages of anti-entropy.
type (
	// Digest is the hash of all partitions that sender and receiver both own.
	Digest struct{ Hash Hash }
	// Root describes a partition of the sender.
	Root struct {
		Partition int
		Covered   Dots
		Live      Hash
	}
	// Pull asks for a range, from its child First on. A sweep begins with a Pull
	// of the whole partition.
	Pull struct {
		Sweep Sweep
		Range Range
		First int
	}
	// Sums answers a Pull of a range that is too large for a page.
	Sums struct {
		Sweep Sweep
		Range Range
		// Children are the sums of the last children of the range: those from
		// Pull.First on.
		Children []Sum
	}
	// Page answers a Pull with all entries of the range.
	Page struct {
		Sweep Sweep
		Range Range
		// Covered is what the giver covers now. Its entries are as it stores them.
		Covered Dots
		Entries []Entry
	}
	// Done says that a Handoff has ended, and that its data are durable.
	Done struct{ Sweep Sweep }
)

func (m Put) String() string    { return fmt.Sprintf("put #%d %v", m.Request, m.Entry) }
func (m Ack) String() string    { return fmt.Sprintf("ack #%d", m.Request) }
func (m Get) String() string    { return fmt.Sprintf("get #%d %q", m.Request, m.Key) }
func (m Got) String() string    { return fmt.Sprintf("got #%d %v", m.Request, m.Entry) }
func (m Digest) String() string { return fmt.Sprintf("digest %v", m.Hash) }
func (m Root) String() string {
	return fmt.Sprintf("root of partition %d: %v, covered %v", m.Partition, m.Live, m.Covered)
}
func (m Pull) String() string { return fmt.Sprintf("pull %v from %d (%v)", m.Range, m.First, m.Sweep) }
func (m Sums) String() string { return fmt.Sprintf("sums %v %v (%v)", m.Range, m.Children, m.Sweep) }
func (m Page) String() string {
	return fmt.Sprintf("page %v %v, covered %v (%v)", m.Range, m.Entries, m.Covered, m.Sweep)
}
func (m Done) String() string { return fmt.Sprintf("done (%v)", m.Sweep) }
func (r Ring) String() string {
	return fmt.Sprintf("ring %d of %v after %v, %d replicas, %d partitions", r.Version, nodesText(r.Nodes), nodesText(r.Previous), r.Replicas, r.Partitions)
}

// smallMessage is about the size of a message without its lists.
const smallMessage = 64

func (m Put) size() int  { return smallMessage + m.Entry.size() }
func (Ack) size() int    { return smallMessage }
func (m Get) size() int  { return smallMessage + len(m.Key) }
func (m Got) size() int  { return smallMessage + m.Entry.size() }
func (Digest) size() int { return smallMessage }
func (Root) size() int   { return smallMessage }
func (Pull) size() int   { return smallMessage }
func (m Sums) size() int { return smallMessage + 32*len(m.Children) }
func (Done) size() int   { return smallMessage }
func (r Ring) size() int { return smallMessage * (1 + len(r.Nodes) + len(r.Previous)) }
func (m Page) size() int {
	n := smallMessage
	for _, e := range m.Entries {
		n += e.size()
	}
	return n
}
