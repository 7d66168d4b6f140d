package group

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net"
	"slices"
	"time"

	"github.com/tenet-go/tenet/detector"
	"github.com/tenet-go/tenet/host/transport"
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
	var list memberList
	for _, m := range members {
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

// bootstrap returns the members with which the machine starts: the Peers, and
// those of a seed or else of the data directory.
func (b *addressBook) bootstrap(c *Config) ([]machine.NodeID, error) {
	first := len(b.host.Recorded()) == 0
	list, err := askSeeds(b.rt, c)
	switch {
	case list == nil && first && len(c.Seeds) > 0 && c.Seeds[0] != c.Address:
		return nil, fmt.Errorf("member %d cannot join: no seed responds: %w", c.ID, err)
	case list == nil:
		return b.host.Addressed(), nil
	case first && slices.Contains(list.Used, c.ID):
		return nil, fmt.Errorf("member %d cannot join: the group has already used this node ID; an empty data directory needs a new one", c.ID)
	}
	b.learn(list.Running)
	members := c.Detection.Members
	for _, r := range list.Running {
		if r.ID != 0 {
			members = append(members, r.ID)
		}
	}
	slices.Sort(members)
	return slices.Compact(members), nil
}

// askSeeds returns the first response of a seed, or nil and the errors of all.
func askSeeds(rt *sched.Scheduler, c *Config) (*memberList, error) {
	ctx, cancel := rt.WithTimeout(context.Background(), seedTimeout)
	defer cancel()
	lists, errs := make([]*memberList, len(c.Seeds)), make([]error, len(c.Seeds))
	var asking sched.WaitGroup
	for i, seed := range c.Seeds {
		if seed != c.Address {
			asking.Go(rt, func() {
				if lists[i], errs[i] = askSeed(ctx, rt, c, seed); errs[i] == nil {
					cancel()
				}
			})
		}
	}
	asking.Wait(rt)
	for _, list := range lists {
		if list != nil {
			return list, nil
		}
	}
	return nil, errors.Join(errs...)
}

func askSeed(ctx context.Context, rt *sched.Scheduler, c *Config, seed string) (*memberList, error) {
	conn, err := transport.Dial(ctx, c.Network, seed, c.Group, seedKind, c.TLS)
	if err != nil {
		return nil, err
	}
	defer conn.Close()
	defer rt.OnDone(ctx, func() { conn.Close() })()
	var list memberList
	if err := json.NewDecoder(io.LimitReader(conn, maxMemberList)).Decode(&list); err != nil {
		return nil, fmt.Errorf("the node at %s sent no member list; it may be starting, have neither Address nor Seeds, or run a release without seeds: %w", seed, err)
	}
	return &list, nil
}

// reseedIntervals is the number of intervals between two requests that a seed
// gets from the whole group. Each member waits that long for every live member.
const reseedIntervals = 2

// maxReseedBackoff is how many times longer that wait grows while no member changes.
const maxReseedBackoff = 8

// reseed fetches addresses from the seeds while a member is dead, until this
// member stops. Members that have all moved at once have no other way to meet.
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
		count := map[detector.Status]int{}
		for _, m := range members {
			count[m.Status]++
		}
		alive = max(count[detector.Alive], 1)
		if !slices.Equal(members, last) {
			last, backoff = members, 1
		}
		if skipped++; count[detector.Dead] > 0 && skipped >= backoff {
			backoff, skipped = min(2*backoff, maxReseedBackoff), 0
			d.learnFromSeeds(running, c)
		}
	}
}

// learnFromSeeds asks every seed, since each may know other members.
func (d *Detector) learnFromSeeds(ctx context.Context, c *Config) {
	ctx, cancel := d.rt.WithTimeout(ctx, seedTimeout)
	defer cancel()
	var asking sched.WaitGroup
	for _, seed := range c.Seeds {
		if seed == c.Address {
			continue
		}
		asking.Go(d.rt, func() {
			if list, err := askSeed(ctx, d.rt, c, seed); err == nil {
				d.book.learn(list.Running)
			}
		})
	}
	asking.Wait(d.rt)
}
