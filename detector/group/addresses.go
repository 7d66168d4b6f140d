package group

import (
	"context"
	"encoding/json"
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

// note is a message between address books, as JSON. Release 20c9781 ignores it.
type note struct {
	Records []record `json:"records,omitempty"`
	// Wanted requests records that are newer than these.
	Wanted []record `json:"wanted,omitempty"`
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
	d.publishAddressed()
	for _, theirs := range n.Wanted {
		if r := d.book.record(theirs.ID); r.newer(theirs) {
			response.Records = append(response.Records, r)
		}
	}
	if len(response.Records) > 0 {
		d.group.Tell(from, response)
	}
}

// exchangeAddresses announces this member's address, and then requests missing
// addresses once per interval, until the member stops.
func (d *Detector) exchangeAddresses() {
	ticker := d.rt.NewTicker(d.interval)
	defer ticker.Stop()
	for announced := false; ; announced = true {
		members, err := d.Members(context.Background())
		if err != nil {
			return
		}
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
			if d.book.peers[m.ID] == "" && m.Status != detector.Left && (r.Life < m.Incarnation.Life() || m.Status == detector.Dead) {
				n.Wanted = append(n.Wanted, r)
			}
		}
		d.book.learn(n.Records)
		d.publishAddressed() // a handshake has an address too
		if !announced {
			for _, id := range alive {
				d.group.Tell(id, note{Records: n.Records})
			}
		} else if len(n.Wanted) > 0 && len(alive) > 0 {
			random := d.rt.Rand()
			random.Shuffle(len(n.Wanted), func(i, k int) { n.Wanted[i], n.Wanted[k] = n.Wanted[k], n.Wanted[i] })
			n.Wanted = n.Wanted[:min(len(n.Wanted), maxWanted)]
			d.group.Tell(alive[random.IntN(len(alive))], n)
		}
		select {
		case <-sched.Case(d.rt, ticker.C):
		case <-sched.Wait(d.rt, d.group.Stopped()):
			return
		}
	}
}
