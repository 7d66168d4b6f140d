package eventual

import (
	"fmt"
	"strings"

	"github.com/tenet-go/tenet/machine"
)

// Packet batches a node's messages to one peer. It is the protocol's only
// machine.Message.
type Packet struct {
	// Epoch is the sender's epoch.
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
	// Put requests that the receiver merge an entry into its own.
	Put struct {
		Request machine.RequestID
		Entry   Entry
	}
	// Ack reports that the entry of a Put is durable.
	Ack struct{ Request machine.RequestID }
	// Get requests the entry of a key.
	Get struct {
		Request machine.RequestID
		Key     string
	}
	// Got is the response to a Get.
	Got struct {
		Request machine.RequestID
		Entry   Entry
	}
)

// Purpose is the reason for a sweep.
type Purpose uint8

// The purposes. All but Repair transfer tombstones even where the siblings
// agree.
const (
	// Repair is anti-entropy between two owners.
	Repair Purpose = iota
	// Handoff sends an owner the data of a partition that the sender does not
	// own.
	Handoff
	// Join copies a partition from a previous owner to a new one.
	Join
	// JoinBehind is a Join during which the source covered more writes. The
	// source may have removed tombstones that the receiver never got, so a Rejoin
	// follows.
	JoinBehind
	// Rejoin is the second and final sweep of a new owner.
	Rejoin
)

func (p Purpose) String() string {
	return [...]string{"repair", "handoff", "join", "join behind", "rejoin"}[p]
}

// Sweep is one pass through a partition, in which a receiver (the taker) copies
// the differing ranges from a source (the giver), in order. Its state lives
// entirely in its messages: each implies that the receiver has everything
// before the message's range.
type Sweep struct {
	Partition int
	Purpose   Purpose
	// Promise holds the writes that the source covered when the sweep began. The
	// receiver covers them when it ends.
	Promise Dots
	// Start is the hash of the source's partition when a Handoff began. See also
	// [Sweep.Salvages].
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
	// Pull requests a range, starting at its child First. A sweep begins with a
	// Pull of the whole partition.
	Pull struct {
		Sweep Sweep
		Range Range
		First int
	}
	// Sums is the response to a Pull whose range is too large for a page.
	Sums struct {
		Sweep Sweep
		Range Range
		// Children holds the sums of the range's children from Pull.First on.
		Children []Sum
	}
	// Page is the response to a Pull that carries all entries of the range.
	Page struct {
		Sweep Sweep
		Range Range
		// Covered holds the writes that the source now covers. Entries omit those
		// writes, as in storage.
		Covered Dots
		Entries []Entry
	}
	// Done reports that a Handoff has finished and its data is durable.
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
