package group

import (
	"context"
	"encoding/json"
	"fmt"
	"io"
	"net"
	"slices"
	"time"

	"github.com/tenet-go/tenet/detector"
	"github.com/tenet-go/tenet/host/transport"
	"github.com/tenet-go/tenet/internal/lookup"
	"github.com/tenet-go/tenet/internal/private"
	"github.com/tenet-go/tenet/internal/sched"
	"github.com/tenet-go/tenet/machine"
)

// MaxSeeds is the maximum length of Config.Seeds.
const MaxSeeds = 16

const (
	// seedKind is the kind of connection that a starting member dials.
	seedKind    = "detector: seed"
	seedTimeout = 5 * time.Second
	// maxMemberList bounds a seed's response, in bytes.
	maxMemberList = 4 << 20
)

// memberList is a seed's response, as JSON.
type memberList struct {
	// Running has the members that are alive or suspect.
	Running []record `json:"running"`
	// Used has the members that are known to have started, whatever their status.
	Used []machine.NodeID `json:"used"`

	// Node is the sender.
	Node       machine.NodeID `json:"node,omitempty"`
	Heartbeats bool           `json:"heartbeats,omitempty"`
	// Folders has the IDs of the data directories that the sender has met.
	Folders map[machine.NodeID]string `json:"folders,omitempty"`
	// Lives has the restart counters of the members that have restarted.
	Lives map[machine.NodeID]uint32 `json:"lives,omitempty"`

	seed string // the address that was dialed
}

// serveSeed sends the member list to a starting member. It changes nothing.
func (d *Detector) serveSeed(conn net.Conn) {
	defer conn.Close()
	ctx, cancel := d.rt.WithTimeout(context.Background(), seedTimeout)
	defer cancel()
	members, err := d.Members(ctx)
	if err != nil {
		return
	}
	list := memberList{Node: d.book.self, Heartbeats: d.heartbeats, Folders: d.host.Internal(private.Key{}).DirectoryIDs(), Lives: map[machine.NodeID]uint32{}}
	for _, m := range members {
		if life := m.Incarnation.Life(); life > 1 { // the first is only assumed
			list.Lives[m.ID] = life
		}
		if m.Status <= detector.Suspect {
			list.Running = append(list.Running, d.book.record(m.ID))
		}
		if m.ID == d.book.self || d.book.peers[m.ID] == "" {
			list.Used = append(list.Used, m.ID)
		}
	}
	_ = conn.SetDeadline(d.rt.Now().Add(seedTimeout))
	_ = json.NewEncoder(conn).Encode(list) // the other end reports what is missing
}

// askSeeds returns the responses that arrive before ctx ends, and the errors of the
// other seeds. It passes each response to responded, concurrently.
func askSeeds(ctx context.Context, rt *sched.Scheduler, c *Config, seeds []string, responded func(*memberList)) ([]*memberList, []error) {
	lists, errs := make([]*memberList, len(seeds)), make([]error, len(seeds))
	var asking sched.WaitGroup
	for i, seed := range seeds {
		if seed != c.Address {
			asking.Go(rt, func() {
				errs[i] = lookup.Within(ctx, rt, seedTimeout, func(ctx context.Context) (err error) {
					lists[i], err = askSeed(ctx, rt, c, seed)
					return err
				})
				if errs[i] == nil {
					responded(lists[i])
				}
			})
		}
	}
	asking.Wait(rt)
	return slices.DeleteFunc(lists, func(l *memberList) bool { return l == nil }), errs
}

func askSeed(ctx context.Context, rt *sched.Scheduler, c *Config, seed string) (*memberList, error) {
	conn, err := transport.Dial(ctx, c.Network, seed, c.Group, seedKind, c.TLS)
	if err != nil {
		return nil, err
	}
	defer conn.Close()
	defer rt.OnDone(ctx, func() { conn.Close() })()
	list := memberList{seed: seed}
	if err := json.NewDecoder(io.LimitReader(conn, maxMemberList)).Decode(&list); err != nil {
		return nil, fmt.Errorf("the node at %s sent no member list; it may be starting, or have neither Address nor Seeds: %w", seed, err)
	}
	return &list, nil
}

// reseedIntervals is the number of intervals between two requests that a seed
// gets from the whole group. Each member waits that long for every live member.
const reseedIntervals = 2

// maxReseedBackoff is how many times longer that wait grows while no member changes.
const maxReseedBackoff = 8

// reseed fetches members from the seeds while any may be missing, until this member
// stops. Members that have all moved at once have no other way to meet.
func (d *Detector) reseed(c *Config) {
	running, stop := context.WithCancel(context.Background())
	defer stop()
	d.background.Go(d.rt, func() {
		<-sched.Wait(d.rt, d.group.Stopped())
		stop()
	})
	var last []detector.Member
	var backoff, skipped int // in waits
	for alive := 1; ; {
		select {
		case <-sched.Case(d.rt, d.rt.After(time.Duration(alive)*reseedIntervals*d.interval)):
		case <-sched.Wait(d.rt, running.Done()):
			return
		}
		members, _ := d.Members(running) // none if the member has stopped
		alive = max(len(view(members).upTo(detector.Alive)), 1)
		if !slices.Equal(members, last) {
			last, backoff = members, 1
		}
		if skipped++; skipped >= backoff && d.needsSeeds(c, members) {
			backoff, skipped = min(2*backoff, maxReseedBackoff), 0
			d.learnFromSeeds(running, c)
		}
	}
}

// needsSeeds reports whether a member is dead, or a seed is no running member.
func (d *Detector) needsSeeds(c *Config, members view) bool {
	missing := slices.Clone(c.Seeds)
	for _, id := range members.upTo(detector.Suspect) {
		address := d.Address(id)
		missing = slices.DeleteFunc(missing, func(seed string) bool { return seed == address })
	}
	return len(missing) > 0 || slices.ContainsFunc(members, func(m detector.Member) bool { return m.Status == detector.Dead })
}

// learnFromSeeds asks every seed, since each may know other members.
func (d *Detector) learnFromSeeds(ctx context.Context, c *Config) {
	self := d.book.applicant(c, false)
	lists, _ := askSeeds(ctx, d.rt, c, c.Seeds, func(list *memberList) {
		if self.objection(list) == nil && !d.collides(list) {
			d.discover(list.Running)
		}
	})
	lists = slices.DeleteFunc(lists, func(l *memberList) bool { return l.Node == c.ID })
	_, err := self.choose(self.withoutStrangers(c, lists))
	d.mu.Lock()
	defer d.mu.Unlock()
	if d.view.alone() {
		d.rejection = err
	}
}

// collides reports whether another node runs in a seed's group under the ID of a
// member. Merging such groups would mix up the two nodes' addresses and statuses.
func (d *Detector) collides(list *memberList) bool {
	members, known := d.lastView(), d.host.Internal(private.Key{}).DirectoryIDs()
	return slices.ContainsFunc(list.Running, func(r record) bool {
		ours, theirs := known[r.ID], list.Folders[r.ID]
		return members.lists(r.ID) && ours != "" && theirs != "" && ours != theirs
	})
}
