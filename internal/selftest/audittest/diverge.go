package audittest

import (
	"errors"
	"fmt"

	"github.com/tenet-go/tenet/machine"
)

// Log is a replicated log of the nodes 1, 2 and 3, with pre-votes and quorum
// checks.
type Log struct {
	Protocol machine.Protocol
	// The timers: Leader makes a follower forget its leader.
	Leader, Quorum, Election, Heartbeat machine.Timer

	Propose func(data string) machine.Op
	Leads   func(machine.Machine) bool
}

// Detects lets nodes 1 and 2 commit one history. Node 2 then starts from an old
// copy of its storage, and commits another history with node 3. Detects tries
// several lengths and leaders, and returns an error for each case in which no
// audit fails after the partition has healed.
func (l Log) Detects() error {
	var errs []error
	for _, before := range [][]machine.NodeID{{1}, {2}, {2, 1}} {
		for _, after := range [][]machine.NodeID{{2}, {3}, {2, 3}, {3, 2, 3}} {
			for _, commands := range [][2]int{{1, 1}, {4, 1}, {1, 4}} {
				for last := range machine.NodeID(4) {
					if err := l.diverge(before, after, commands, last); err != nil {
						errs = append(errs, fmt.Errorf("leaders %v, then %v, then %d; commands %v: %w", before, after, last, commands, err))
					}
				}
			}
		}
	}
	return errors.Join(errs...)
}

// diverge runs one case. last campaigns after the partition, unless it is 0.
func (l Log) diverge(before, after []machine.NodeID, commands [2]int, last machine.NodeID) error {
	c := &cluster{Log: l}
	for id := machine.NodeID(1); id <= 3; id++ {
		c.start(id, l.Protocol.Empty(id))
	}
	ok := c.commit([]machine.NodeID{1}, "common", 2)
	old := c.storage[2].Clone()
	c.isolated = 3
	ok = ok && c.commit(before, "first", commands[0])
	c.isolated = 1
	c.start(2, old)
	if ok = ok && c.commit(after, "other", commands[1]); !ok || c.found != nil {
		return errors.Join(errors.New("the histories were not committed"), c.found)
	}
	c.isolated = 0
	if last == 0 {
		c.heartbeats()
	}
	for i := machine.NodeID(0); i < 6 && c.found == nil && (i == 0 && last != 0 || !c.led()); i++ {
		c.elect((last+i+2)%3 + 1)
	}
	if c.heartbeats(); c.found == nil {
		return errors.New("no audit failed")
	}
	return nil
}

// cluster runs machines with instant disks and one queue of messages.
type cluster struct {
	Log
	machines [4]machine.Machine
	storage  [4]machine.Durable
	queue    []envelope
	isolated machine.NodeID
	requests machine.RequestID
	found    error // of the first audit that failed
}

type envelope struct {
	from, to machine.NodeID
	message  machine.Message
}

func (c *cluster) start(id machine.NodeID, storage machine.Durable) {
	c.storage[id], c.machines[id] = storage, c.Protocol.Recover(id, storage.Clone(), &machine.Output{})
}

func (c *cluster) step(id machine.NodeID, in machine.Input) {
	var out machine.Output
	c.machines[id].Step(in, &out)
	for _, s := range out.Sends {
		c.queue = append(c.queue, envelope{id, s.To, s.Message})
	}
	for _, r := range out.Records {
		if err := c.storage[id].Add(r); err != nil {
			panic(err)
		}
	}
	if len(out.Records) > 0 {
		c.step(id, machine.Persisted{Seq: out.Seq})
	}
}

// run steps a node, and delivers messages until none is left or an audit fails.
func (c *cluster) run(id machine.NodeID, in machine.Input) {
	c.step(id, in)
	c.step(id, machine.Flush{})
	for ; len(c.queue) > 0 && c.found == nil; c.queue = c.queue[1:] {
		e := c.queue[0]
		if e.from == c.isolated || e.to == c.isolated {
			continue
		}
		var probe machine.Message
		if probe, c.found = c.machines[e.to].(machine.Auditor).Audit(e.from, e.message); c.found != nil {
			return
		}
		c.step(e.to, machine.Receive{From: e.from, Message: e.message})
		if probe != nil {
			c.queue = append(c.queue, envelope{e.to, e.from, probe})
		}
		c.step(e.to, machine.Flush{})
	}
}

// elect lets all reachable nodes time out, and id campaign.
func (c *cluster) elect(id machine.NodeID) {
	for n := machine.NodeID(1); n <= 3; n++ {
		for _, t := range []machine.Timer{c.Quorum, c.Quorum, c.Leader} {
			if n != c.isolated {
				c.step(n, machine.Fire{Timer: t})
			}
		}
	}
	c.run(id, machine.Fire{Timer: c.Election})
}

// commit elects the leaders in turn. The first one proposes the commands.
func (c *cluster) commit(leaders []machine.NodeID, data string, commands int) bool {
	for _, id := range leaders {
		if c.elect(id); !c.Leads(c.machines[id]) {
			return false
		}
		for ; commands > 0; commands-- {
			c.requests++
			c.run(id, machine.Request{ID: c.requests, Op: c.Propose(data)})
		}
	}
	return true
}

func (c *cluster) heartbeats() {
	for id := machine.NodeID(3); id > 0; id-- {
		c.run(id, machine.Fire{Timer: c.Heartbeat})
	}
}

func (c *cluster) led() bool {
	return c.Leads(c.machines[1]) || c.Leads(c.machines[2]) || c.Leads(c.machines[3])
}
