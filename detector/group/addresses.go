package group

import (
	"context"
	"encoding/json"
	"maps"
	"sync"

	"github.com/tenet-go/tenet/detector"
	"github.com/tenet-go/tenet/host"
	"github.com/tenet-go/tenet/internal/sched"
	"github.com/tenet-go/tenet/machine"
)

// The machine discovers members, but knows only their IDs. Addresses travel
// beside its messages, and so are no part of the spec: to the machine, a missing
// address is message loss. A starting member announces its address to all. A
// member that has missed an announcement requests the address from others.

const (
	// maxWanted is how many addresses a member requests per interval.
	maxWanted = 64
	// maxAddress bounds an address, and maxNote a message, in bytes.
	maxAddress = 300
	maxNote    = 64 << 10
)

// record is the address of a member, or "" if it is unknown.
type record struct {
	ID      machine.NodeID `json:"id"`
	Address string         `json:"address,omitempty"`
	// Life is the restart counter with which the member announced the address,
	// or 0 if that is unknown. The higher one wins.
	Life uint32 `json:"life,omitempty"`
}

// note is a message between address books, as JSON.
type note struct {
	Records []record `json:"records,omitempty"`
	// Wanted requests records that are newer than these.
	Wanted []record `json:"wanted,omitempty"`
	// Digest is that of the sender's running members. A recipient with another
	// one responds with some of its own, as Running.
	Digest  uint32   `json:"digest,omitempty"`
	Running []record `json:"running,omitempty"`
}

func (n note) String() string { return string(n.AppendTo(nil)) }

// AppendTo implements machine.Data.
func (n note) AppendTo(b []byte) []byte {
	text, _ := json.Marshal(n) // it has only numbers and strings
	return append(b, text...)
}

// addressBook versions the addresses that the host stores.
type addressBook struct {
	rt    *sched.Scheduler
	host  *host.Host
	self  machine.NodeID
	peers map[machine.NodeID]string // Config.Peers

	mu    sync.Mutex // is held while the host stores addresses
	lives map[machine.NodeID]uint32
}

func newAddressBook(h *host.Host, c *Config) *addressBook {
	return &addressBook{rt: sched.Of(h), host: h, self: c.ID, peers: c.Peers, lives: map[machine.NodeID]uint32{}}
}

func (b *addressBook) record(id machine.NodeID) record {
	b.rt.Lock(&b.mu)
	defer b.mu.Unlock()
	return record{id, b.host.AddressOf(id), b.lives[id]}
}

// learn keeps the records that are newer than those in the book.
func (b *addressBook) learn(records []record) {
	b.rt.Lock(&b.mu)
	defer b.mu.Unlock()
	addresses := map[machine.NodeID]string{}
	for _, r := range records {
		if r.ID != 0 && checkAddress("", r.Address) == nil && r.newer(record{r.ID, b.host.AddressOf(r.ID), b.lives[r.ID]}) {
			addresses[r.ID], b.lives[r.ID] = r.Address, r.Life
		}
	}
	b.host.Introduce(addresses)
}

// retain forgets the restart counters of the nodes that a view does not list.
func (b *addressBook) retain(v view) {
	b.rt.Lock(&b.mu)
	defer b.mu.Unlock()
	maps.DeleteFunc(b.lives, func(id machine.NodeID, _ uint32) bool { return !v.lists(id) })
}

// records returns the records of some nodes.
func (b *addressBook) records(ids []machine.NodeID) (records []record) {
	for _, id := range ids {
		records = append(records, b.record(id))
	}
	return records
}

// sample returns up to maxWanted random elements. It reorders all.
func sample[T any](rt *sched.Scheduler, all []T) []T {
	rt.Rand().Shuffle(len(all), func(i, k int) { all[i], all[k] = all[k], all[i] })
	return all[:min(len(all), maxWanted)]
}

func (r record) newer(than record) bool {
	return r.Address != "" && (r.Life > than.Life || than.Address == "")
}

// receiveAddresses handles a note. It drops a malformed one, like a lost one.
func (d *Detector) receiveAddresses(from machine.NodeID, message []byte) {
	var n, response note
	if !d.open || len(message) > maxNote || json.Unmarshal(message, &n) != nil || len(n.Wanted) > maxWanted {
		return
	}
	d.book.learn(n.Records)
	d.discover(append(n.Running, record{ID: from}))
	d.publishAddressed()
	for _, theirs := range n.Wanted {
		if r := d.book.record(theirs.ID); r.newer(theirs) {
			response.Records = append(response.Records, r)
		}
	}
	if v := d.lastView(); n.Digest != 0 && n.Digest != v.digest() {
		response.Running = d.book.records(sample(d.rt, v.upTo(detector.Suspect)))
	}
	if len(response.Records)+len(response.Running) > 0 {
		d.group.Tell(from, response)
	}
}

// maintain looks after addresses and members once per interval, until the member stops.
func (d *Detector) maintain() {
	ticker := d.rt.NewTicker(d.interval)
	defer ticker.Stop()
	for first := true; ; first = false {
		members, err := d.Members(context.Background())
		if err != nil {
			return
		}
		d.setView(members)
		d.greetStrangers()
		d.book.retain(members)
		d.exchangeAddresses(members, first)
		select {
		case <-sched.Case(d.rt, ticker.C):
		case <-sched.Wait(d.rt, d.group.Stopped()):
			return
		}
	}
}

// exchangeAddresses announces this member's address, or else requests missing ones.
func (d *Detector) exchangeAddresses(members view, announce bool) {
	var alive []machine.NodeID
	var n note
	for _, m := range members {
		r := d.book.record(m.ID)
		if m.ID == d.book.self {
			r.Life = m.Incarnation.Life()
			n.Records = []record{r}
			continue
		}
		if m.Status == detector.Alive && r.Address != "" {
			alive = append(alive, m.ID)
		}
		// A dead member may have restarted at another address.
		outdated := r.Address == "" || r.Life < m.Incarnation.Life() || m.Status == detector.Dead
		if d.book.peers[m.ID] == "" && m.Status != detector.Left && outdated {
			n.Wanted = append(n.Wanted, r)
		}
	}
	d.book.learn(n.Records)
	d.publishAddressed() // a handshake has an address too
	if d.heartbeats {    // which carry no member list, unlike probes
		n.Digest = members.digest()
	}
	if announce {
		for _, id := range alive {
			d.group.Tell(id, note{Records: n.Records})
		}
	} else if (len(n.Wanted) > 0 || d.heartbeats) && len(alive) > 0 {
		n.Wanted = sample(d.rt, n.Wanted)
		d.group.Tell(alive[d.rt.Rand().IntN(len(alive))], n)
	}
}
