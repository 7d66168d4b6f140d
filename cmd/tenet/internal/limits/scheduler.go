// Package limits runs the demonstrations of docs/start/limits.md, and the adversarial
// scheduler of docs/internals/benor.md.
//
// Each picture of docs/start/limits.md is a screenshot of the page that its
// command writes, with fewer colors:
//
//	shot() { chromium --headless --hide-scrollbars --window-size="$1" --screenshot="$2" "file://$PWD/$3"; }
//	shot 1340,390 cap-strong.png strong.html
//	shot 1340,475 cap-eventual.png eventual.html
//	shot 1400,1030 flp-paxos.png paxos.html
//	shot 1200,800 flp-benor.png 'benor.html#84'
//	shot 1400,600 generals.png generals.html
package limits

import (
	"errors"
	"fmt"
	"slices"

	"github.com/tenet-go/tenet/explore"
	"github.com/tenet-go/tenet/internal/check/diagram"
	"github.com/tenet-go/tenet/internal/check/rundiagram"
	"github.com/tenet-go/tenet/machine"
)

// scheduler is an adversary that only delays events: it loses no message and
// crashes no node. It sees all state, and tries each event before it takes it.
// It takes the first that exists of
//
//  1. the oldest message, disk write or request that avoid does not object to,
//  2. the oldest timer,
//  3. the oldest event.
type scheduler struct {
	system *explore.System
	avoid  func(*explore.Step) bool
	// coin, if not nil, returns a request that a node must get at once, or nil.
	// The scheduler cannot try that request first.
	coin func(*explore.Node) machine.Op

	nodes []*explore.Node
	queue []pending // oldest first
	// taken counts the events so far, and longest is the largest number of them
	// by which one was delayed. events lists them, up to maxDrawn.
	taken, longest int
	events         []explore.Event
}

// pending is an event that became possible when since events had been taken.
type pending struct {
	explore.Event
	since int
}

const maxDrawn = 2000

// start starts the nodes, and queues the requests of all clients.
func (s *scheduler) start() *scheduler {
	w, _ := s.system.Initial()
	s.nodes = slices.Clone(w.Nodes)
	for _, o := range w.Ghost.Offers() {
		s.push(explore.Event{Kind: explore.Ask, Node: o.Node, Request: o.Request})
	}
	return s
}

func (s *scheduler) push(e explore.Event) { s.queue = append(s.queue, pending{e, s.taken}) }

// try returns the step of an event, or nil if the node would ignore it.
func (s *scheduler) try(e explore.Event) *explore.Step {
	return s.nodes[s.system.Place(e.Node)].Step(s.system.Protocol, e)
}

// choose returns the position of the next event. The queue must not be empty.
func (s *scheduler) choose() int {
	harmless := slices.IndexFunc(s.queue, func(p pending) bool {
		if p.Kind == explore.Fire {
			return false
		}
		step := s.try(p.Event)
		return step == nil || !s.avoid(step)
	})
	if harmless >= 0 {
		return harmless
	}
	return max(slices.IndexFunc(s.queue, func(p pending) bool { return p.Kind == explore.Fire }), 0)
}

// take takes the event at a position of the queue.
func (s *scheduler) take(i int) error {
	p := s.queue[i]
	s.queue = slices.Delete(s.queue, i, i+1)
	s.longest = max(s.longest, s.taken-p.since)
	if s.taken++; s.taken <= maxDrawn {
		s.events = append(s.events, p.Event)
	}
	step := s.try(p.Event)
	if step == nil {
		return nil
	} else if step.Err != nil {
		return step.Err
	}
	s.nodes[s.system.Place(p.Node)] = step.After
	if len(step.Records) > 0 {
		s.push(explore.Event{Kind: explore.Persist, Node: p.Node})
	}
	for _, e := range step.Sends {
		s.push(explore.Event{Kind: explore.Deliver, Node: e.To, Envelope: e})
	}
	for _, t := range step.Timers {
		s.queue = slices.DeleteFunc(s.queue, func(q pending) bool { return q.Node == p.Node && q.Timer == t.Timer })
		if !t.Stop {
			s.push(explore.Event{Kind: explore.Fire, Node: p.Node, Timer: t.Timer})
		}
	}
	if s.coin != nil {
		if op := s.coin(step.After); op != nil {
			s.push(explore.Event{Kind: explore.Ask, Node: p.Node, Request: machine.Request{Op: op}})
			return s.take(len(s.queue) - 1)
		}
	}
	return nil
}

// draw replays the events in the explorer, which checks that each is enabled and
// that the safety properties hold, and returns their diagram.
func (s *scheduler) draw() (*diagram.Diagram, error) {
	if s.taken > maxDrawn {
		return nil, fmt.Errorf("the run has %d events, and a page holds %d: use another seed", s.taken, maxDrawn)
	}
	initial, _ := s.system.Initial()
	run := explore.Run{Initial: initial}
	for _, e := range s.events {
		t, err := s.system.Do(run.Last(), e)
		if err != nil {
			return nil, err
		}
		if property, why := s.system.Broken(t.World); why != nil {
			return nil, errors.Join(fmt.Errorf("%q is violated", property), why)
		}
		run.Transitions = append(run.Transitions, t)
	}
	return rundiagram.OfRun(s.system, &run), nil
}
