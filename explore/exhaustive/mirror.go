package exhaustive

import (
	"fmt"
	"maps"
	"slices"

	"github.com/tenet-go/tenet/explore"
)

// mirror permutes nodes and ghosts without looking inside them. The image of a
// state is the result of the permuted event on the image of the state before.
// Every event that the search tries is repeated in this way, and an asymmetry of
// protocol, guard or ghost that shows there is an error. One inside a node does
// not show, so properties are also evaluated in the images of each world.
type mirror struct {
	s      *space
	images []*image
	// trials and observations have not been repeated yet.
	trials       []trial
	observations []observation
}

// image is what one permutation does.
type image struct {
	Permutation
	to      []int // by place
	nodes   map[*node]*node
	steps   map[*step]*step
	envs    map[*environment]*environment
	inboxes map[*inbox]explore.Inbox
}

// trial is an event that was tried at a node. The step is nil if it was refused.
type trial struct {
	place int
	node  *node
	event explore.Event
	step  *step
}

// observation is a step that the environment has observed.
type observation struct {
	before *environment
	step   *step
	after  *environment
}

// mostPermutations limits the symmetry that is used, as each costs time.
const mostPermutations = 120

// group returns the permutations within sets of nodes, the identity first.
func group(sys *explore.System) []Permutation {
	all := []Permutation{{}}
	for _, set := range sys.Reducible.Symmetric {
		n := 0
		for size := len(all); n < len(set) && size*(n+1) <= mostPermutations; size *= n {
			n++
		}
		before := all
		for _, p := range Permutations(set[:n]...) {
			for _, q := range before {
				both := maps.Clone(q)
				maps.Copy(both, p)
				all = append(all, both)
			}
		}
	}
	return all
}

func newMirror(x *expander, initial []uint32) (*mirror, error) {
	sys, last := x.s.sys, len(initial)-1
	ids := slices.Sorted(slices.Values(slices.Concat(sys.Reducible.Symmetric...)))
	for i, id := range ids {
		if sys.Place(id) < 0 || i > 0 && ids[i-1] == id {
			return nil, fmt.Errorf("exhaustive: Reducible.Symmetric is %v, expected disjoint sets of the nodes %v", sys.Reducible.Symmetric, sys.Nodes)
		}
	}
	m := &mirror{s: x.s}
	for _, p := range group(sys)[1:] {
		im := &image{p, nil, map[*node]*node{}, map[*step]*step{}, map[*environment]*environment{}, map[*inbox]explore.Inbox{}}
		for at, id := range sys.Nodes {
			to := sys.Place(p.Of(id))
			if sys.MayCrash(id) != sys.MayCrash(p.Of(id)) {
				return nil, im.broken("only one of them may crash")
			}
			im.to = append(im.to, to)
			im.nodes[x.site(at, initial[at]).node] = x.site(to, initial[to]).node
		}
		env := x.environment(initial[last])
		if err := im.pair(env, env); err != nil {
			return nil, err
		}
		m.images = append(m.images, im)
	}
	return m, nil
}

func (im *image) broken(what any) error {
	return fmt.Errorf("exhaustive: the nodes are not symmetric under %v: %v; search without symmetry", im.Permutation, what)
}

func (im *image) envelope(e explore.Envelope) explore.Envelope {
	return explore.Envelope{From: im.Of(e.From), To: im.Of(e.To), Message: e.Message}
}

// world changes w, which is the world ids or one of its images, into this image.
func (im *image) world(x *expander, ids []uint32, w *explore.World) {
	for place, to := range im.to {
		at := x.site(place, ids[place])
		box, known := im.inboxes[at.inbox]
		if !known {
			for i := range at.inbox.inbox.Len() {
				box = box.Add(im.envelope(at.inbox.inbox.At(i)))
			}
			im.inboxes[at.inbox] = box
		}
		w.Nodes[to], w.Inboxes[to] = im.nodes[at.node].node, box
	}
	w.Ghost = im.envs[x.environment(ids[len(ids)-1])].ghost
}

// catchUp repeats what was tried, and then the repetitions themselves.
func (m *mirror) catchUp() error {
	for i := 0; i < len(m.trials); i++ {
		for _, im := range m.images {
			if t := m.trials[i]; !m.repeat(im, t) {
				return im.broken(t.event)
			}
		}
	}
	for i := 0; i < len(m.observations); i++ {
		for _, im := range m.images {
			o := m.observations[i]
			if err := im.pair(o.after, m.s.observe(im.envs[o.before], im.steps[o.step])); err != nil {
				return err
			}
		}
	}
	m.trials, m.observations = m.trials[:0], m.observations[:0]
	return nil
}

// repeat reports whether the image of a trial has the image of its result.
func (m *mirror) repeat(im *image, t trial) bool {
	p, n, e := m.s.places[im.to[t.place]], im.nodes[t.node], t.event
	e.Node = p.id
	var again *step
	switch e.Kind {
	case explore.Deliver:
		again = m.s.arrive(p, n, arrival{envelope: p.envelope(im.envelope(e.Envelope))})
	case explore.Ask:
		again = m.s.ask(p, n, p.request(e.Request))
	case explore.Tick:
		again = m.s.tick(p, n)
	default:
		steps := m.s.local
		if e.Kind == explore.Crash {
			steps = m.s.crashes
		}
		for _, u := range steps(p, n) {
			if u.step.Event.String() == e.String() {
				again = u
			}
		}
	}
	if t.step == nil || again == nil {
		return t.step == again
	}
	im.steps[t.step] = again
	if im.nodes[t.step.after] == nil {
		im.nodes[t.step.after] = again.after
	}
	return im.nodes[t.step.after] == again.after && (t.step.step.Err == nil) == (again.step.Err == nil) &&
		slices.Equal(sent(t.step.step, im), sent(again.step, &image{}))
}

// sent returns the images of the envelopes of a step, encoded and sorted.
func sent(step *explore.Step, im *image) (all []string) {
	for _, e := range step.Sends {
		all = append(all, string(im.envelope(e).AppendTo(nil)))
	}
	slices.Sort(all)
	return all
}

// pair notes that b is the image of a.
func (im *image) pair(a, b *environment) error {
	switch im.envs[a] {
	case b:
		return nil
	case nil:
		im.envs[a] = b
		if slices.Equal(offered(a, im), offered(b, &image{})) {
			return nil
		}
	}
	return im.broken("the client model distinguishes them")
}

// offered returns the images of the offers in an environment, encoded and sorted.
func offered(env *environment, im *image) (all []string) {
	for _, o := range env.ghost.Offers() {
		all = append(all, string(o.Request.Op.AppendTo(fmt.Append(nil, im.Of(o.Node), o.Request.ID, ":"))))
	}
	slices.Sort(all)
	return all
}
