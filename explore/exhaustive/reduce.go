package exhaustive

import (
	"context"
	"fmt"
	"math/bits"
	"slices"

	"github.com/tenet-go/tenet/explore"
)

// Reductions is a set of state space reductions. Each preserves the verdicts on
// the contract and on Always and Reachable properties, under the conditions of
// [explore.Reducible]. [docs/internals/reductions.md] has the arguments.
//
// [docs/internals/reductions.md]: https://github.com/tenet-go/tenet/blob/main/docs/internals/reductions.md
type Reductions uint8

const (
	// Subsumption skips a state if another one differs only by having more
	// messages, in the network or waiting for a disk.
	Subsumption Reductions = 1 << iota
	// DeadMessages ignores messages that can have no effect any more, and does not
	// distinguish those that will always have the same effect.
	DeadMessages
	// EagerSteps is a partial-order reduction: a step that only adds messages is
	// taken before all others.
	EagerSteps
	// NodeSymmetry skips a state that differs from another one by a permutation
	// of explore.Reducible.Symmetric.
	NodeSymmetry

	// AllReductions has all of them.
	AllReductions = Subsumption | DeadMessages | EagerSteps | NodeSymmetry
)

// reduce searches with reductions. Which messages are dead, and which order of
// worlds is best, depends on the steps that nodes can take, and only the search
// finds these. So it is repeated: first in small scouting passes, then in full,
// until a pass has found no step that contradicts what it has assumed.
// A monitor, if there is one, follows one more pass.
func (s *search) reduce(ctx context.Context, monitor explore.Monitor) (err error) {
	defer recovered(&err)
	x, initial, images := newExpander(s.space), s.space.vector(s.initial), []*image{{}}
	if s.o.Reduce&NodeSymmetry != 0 && len(s.sys.Reducible.Symmetric) > 0 {
		if s.space.mirror, err = newMirror(x, initial); err != nil {
			return err
		}
		images = append(images, s.space.mirror.images...)
	}
	s.result.Depth = 0
	var outlooks []*outlook
	for _, p := range s.space.places {
		outlooks = append(outlooks, &outlook{place: p, sys: s.sys, of: map[*node]*core{}})
	}
	span := 1
	run := func(p *pass) (ended bool) {
		p.search, p.span, p.heads = s, span, map[uint64]uint32{}
		p.shaper = shaper{x: x, outlooks: outlooks, images: images, views: make([][][]view, len(outlooks))}
		err = p.run(ctx, initial)
		return err != nil || s.result.Violation != nil || s.result.Limit != ""
	}
	for scouting, known := true, 0; ; {
		p := &pass{}
		if scouting {
			p.novel = map[[2]uint64]bool{}
		}
		if run(p) {
			return err
		}
		intact, cores := true, 0
		span = 1
		for _, o := range outlooks {
			span += o.rank()
			cores += len(o.cores.values)
			intact = (s.o.Reduce&DeadMessages == 0 || o.classify(ctx)) && intact
		}
		if ctx.Err() != nil {
			s.result.Limit = fmt.Sprintf("canceled: %v", context.Cause(ctx))
			return nil
		}
		if intact && !scouting {
			s.result.Complete = monitor == nil || !run(&pass{monitor: monitor})
			return err
		}
		scouting, known = scouting && cores > known+known/50, cores
	}
}

// pass is one reduced search. It stores worlds that are really reachable, and
// expands them in the order of their ranks, so that a world is usually replaced
// by one with more messages before its turn comes.
type pass struct {
	*search
	shaper
	// novel is nil unless the pass is scouting. Then it stores only novel worlds.
	novel   map[[2]uint64]bool
	span    int               // above every rank that a world has without crashes
	heads   map[uint64]uint32 // by control: the first of its entries, from 1
	entries []entry
	vectors []uint32   // by entry: its world, and then the sets of its shape
	queues  [][]uint32 // of entries, by rank
	rank    int        // being expanded

	monitor explore.Monitor        // or nil
	states  []explore.MonitorState // of the monitor, by entry
	state   explore.MonitorState   // of the monitor, in the world ids

	world      explore.World
	ids        []uint32
	own, other shape
}

// entry is a stored world.
type entry struct {
	parent  uint32
	next    uint32 // with the same control, from 1
	covered bool   // by a later entry
}

func (p *pass) stored(at uint32) (ids, sets []uint32) {
	width := len(p.ids)
	vector := p.vectors[int(at)*(2*width-1):][:2*width-1]
	return vector[:width], vector[width:]
}

func (p *pass) run(ctx context.Context, initial []uint32) error {
	p.ids, p.own.sets, p.other.sets = slices.Clone(initial), make([]uint32, len(p.views)), make([]uint32, len(p.views))
	if p.monitor != nil {
		var why error
		if p.state, why = p.monitor.Start(p.initial); why != nil {
			return p.reject(ctx, 0, nil, explore.Rules, why)
		}
	}
	p.add(0, false)
	defer p.tallyPass()
	for ; p.rank < len(p.queues); p.rank++ {
		for i := 0; i < len(p.queues[p.rank]); i++ {
			if i%256 == 0 {
				if p.tallyPass(); ctx.Err() != nil {
					p.result.Limit = fmt.Sprintf("canceled: %v", context.Cause(ctx))
				} else {
					p.result.Limit = p.limit()
				}
			}
			if p.result.Limit != "" || p.result.Violation != nil {
				return nil
			}
			if at := p.queues[p.rank][i]; !p.entries[at].covered {
				if err := p.expand(ctx, at); err != nil {
					return err
				}
			}
		}
		p.queues[p.rank] = nil
	}
	return nil
}

// tallyPass updates the result. Generated and Actions count all passes.
func (p *pass) tallyPass() {
	p.result.Distinct, p.result.Generated = uint64(len(p.entries)), 1+p.x.generated
	for action, count := range p.x.actions {
		if count > 0 {
			p.result.Actions[p.space.actionNames()[action]] = count
		}
	}
	p.distinct.Store(p.result.Distinct)
	p.generated.Store(p.result.Generated)
	p.shown.Store(int64(p.rank + 1))
}

// expand checks a world and adds its successors.
func (p *pass) expand(ctx context.Context, at uint32) error {
	ids, _ := p.stored(at)
	p.x.found = p.x.found[:0]
	p.x.expand(ids, 0, 0, 0)
	if len(p.x.broken) > 0 {
		t := p.x.broken[0].edge.step
		return p.reject(ctx, at, t, explore.Contract, t.step.Err)
	}
	if m := p.space.mirror; m != nil {
		if err := m.catchUp(); err != nil {
			return err
		}
	}
	found, onlyNovel := p.x.found, p.novel != nil
	if i := p.eager(ids); i >= 0 {
		found, onlyNovel = found[i:i+1], false
	} else if property, why := p.check(ids); why != nil {
		return p.reject(ctx, at, nil, property, why)
	} else if err := p.checkImages(ids); err != nil {
		return err
	}
	for i := range found {
		if t := found[i].edge.step; p.monitor != nil {
			var why error
			if p.state, why = p.monitor.Step(p.states[at], t.step); why != nil {
				return p.reject(ctx, at, t, explore.Rules, why)
			}
		}
		p.x.apply(p.ids, ids, &found[i])
		p.add(at, onlyNovel)
	}
	return nil
}

// check evaluates the properties of a world.
func (p *pass) check(ids []uint32) (violated string, why error) {
	p.x.world(ids, &p.world)
	return p.evaluate()
}

// checkImages evaluates the properties in the images of a world that has passed
// check. The search stores none of them.
func (p *pass) checkImages(ids []uint32) error {
	if len(p.sys.Properties) == 0 {
		return nil
	}
	for _, im := range p.images[1:] {
		im.world(p.x, ids, &p.world)
		if property, why := p.evaluate(); why != nil {
			return im.broken(fmt.Sprintf("only one of two symmetric states violates %q (%v)", property, why))
		}
	}
	return nil
}

// evaluate evaluates the properties of p.world.
func (p *pass) evaluate() (violated string, why error) {
	for i, property := range p.sys.Properties {
		if property.Kind == explore.Reachable && !p.reached[i].Load() && property.Holds(&p.world) == nil {
			p.reached[i].Store(true)
		}
	}
	return p.sys.Broken(&p.world)
}

// eager returns the index of a successor that differs from a world only by
// having more messages, or -1.
func (p *pass) eager(ids []uint32) int {
	if p.o.Reduce&EagerSteps == 0 {
		return -1
	}
	p.shape(ids, &p.own)
	for i := range p.x.found {
		n := &p.x.found[i]
		place := int(n.place)
		if n.env != ids[len(ids)-1] || p.site(place, ids[place])[0].hash != p.site(place, n.edge.after)[0].hash {
			continue
		}
		p.x.apply(p.ids, ids, n)
		if p.shape(p.ids, &p.other); !slices.Equal(p.other.sets, p.own.sets) && p.includes(p.other.sets, p.own.sets) {
			return i
		}
	}
	return -1
}

// add stores the world p.ids, unless a stored one covers it.
func (p *pass) add(parent uint32, onlyNovel bool) {
	s := &p.other
	p.shape(p.ids, s)
	head, subsume := p.heads[s.control], p.o.Reduce&Subsumption != 0
	for at := head; at != 0; at = p.entries[at-1].next {
		if _, sets := p.stored(at - 1); subsume && p.includes(sets, s.sets) || slices.Equal(sets, s.sets) {
			return
		}
	}
	if onlyNovel && !p.isNovel() {
		return
	}
	for link := &head; subsume && *link != 0; {
		e := &p.entries[*link-1]
		if _, sets := p.stored(*link - 1); p.includes(s.sets, sets) {
			e.covered, *link = true, e.next
		} else {
			link = &e.next
		}
	}
	rank := max(p.rank, s.rank+p.span*p.x.environment(p.ids[len(p.ids)-1]).crashes)
	for rank >= len(p.queues) {
		p.queues = append(p.queues, nil)
	}
	p.queues[rank] = append(p.queues[rank], uint32(len(p.entries)))
	p.entries = append(p.entries, entry{parent: parent, next: head})
	p.vectors = append(append(p.vectors, p.ids...), s.sets...)
	p.heads[s.control] = uint32(len(p.entries))
	if p.monitor != nil {
		p.states = append(p.states, p.state)
	}
}

// isNovel reports whether the world p.ids pairs a core with an environment or a
// message for the first time.
func (p *pass) isNovel() bool {
	before := len(p.novel)
	for place := range p.views {
		v := &p.site(place, p.ids[place])[0]
		p.novel[[2]uint64{v.hash, p.x.environment(p.ids[len(p.ids)-1]).hash}] = true
		for i, word := range p.sets.values[v.set] {
			for rest := uint(word); rest != 0; rest &= rest - 1 {
				p.novel[[2]uint64{v.hash, uint64(i*bits.UintSize + bits.TrailingZeros(rest))}] = true
			}
		}
	}
	return len(p.novel) > before
}

// reject replays the run to a stored world in the system itself, and reports it
// as a violation. If last is not nil, the run ends with that step.
func (p *pass) reject(ctx context.Context, at uint32, last *step, property string, why error) error {
	var path []uint32
	for ; at != 0; at = p.entries[at].parent {
		path = append(path, at)
	}
	t := newTracer(ctx, p.search)
	for _, at := range slices.Backward(path) {
		ids, _ := p.stored(at)
		if err := t.step(func(n *successor) bool { return n.fp == p.x.fingerprint(ids) }); err != nil {
			return err
		}
	}
	if last != nil {
		if err := t.step(func(n *successor) bool { return n.edge.step == last }); err != nil {
			return err
		}
	}
	p.result.Violation = &explore.Violation{Property: property, Why: why, Run: t.run, Loop: -1}
	return nil
}
