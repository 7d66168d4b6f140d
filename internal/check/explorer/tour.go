package explorer

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/tenet-go/tenet/explore"
	"github.com/tenet-go/tenet/explore/schedule"
	"github.com/tenet-go/tenet/internal/check/diagram"
	"github.com/tenet-go/tenet/machine"
)

// Tour is a run that a user follows with one click for each chapter. It is
// written by playing it: the methods let events happen, and Chapter names those
// since the last chapter. After an error, which Err returns, they do nothing.
type Tour struct {
	name     string
	course   *schedule.Course
	path     []string
	chapters []chapter
	err      error
}

// chapter is a part of a tour.
type chapter struct {
	// end is the length of the path after the chapter.
	end int
	// link says what will happen, and story what has happened.
	link, story string
}

// NewTour begins a tour in the initial state.
func NewTour(name string, system *explore.System) *Tour {
	course, violation := schedule.Begin(system, nil)
	t := &Tour{name: name, course: course}
	t.note(violation)
	return t
}

// Err returns why the tour could not be played.
func (t *Tour) Err() error { return t.err }

// World returns the global state that the tour has reached.
func (t *Tour) World() *explore.World { return t.course.World() }

// Chapter ends a chapter.
func (t *Tour) Chapter(link, story string) {
	t.chapters = append(t.chapters, chapter{end: len(t.path), link: link, story: story})
}

// Do lets the first enabled event of a kind happen at a node.
func (t *Tour) Do(kind explore.EventKind, node machine.NodeID) {
	t.must(fmt.Sprintf("%v at node %d", kind, node), func(e explore.Event) bool {
		return e.Kind == kind && e.Node == node
	})
}

// Fire lets a timer fire at a node.
func (t *Tour) Fire(timer machine.Timer, node machine.NodeID) {
	t.must(fmt.Sprintf("%v at node %d", timer, node), func(e explore.Event) bool {
		return e.Kind == explore.Fire && e.Node == node && e.Timer == timer
	})
}

// Deliver delivers all messages in flight from one node to another.
func (t *Tour) Deliver(from, to machine.NodeID) {
	wanted := func(e explore.Event) bool {
		return e.Kind == explore.Deliver && e.Envelope.From == from && e.Node == to
	}
	t.must(fmt.Sprintf("a message from node %d to node %d", from, to), wanted)
	for t.try(wanted) {
	}
}

// Settle lets some nodes write and exchange their messages, until they have
// nothing more to do.
func (t *Tour) Settle(nodes ...machine.NodeID) {
	for t.try(routineAmong(nodes)) {
	}
}

// SettleUntil is like Settle, but ends as soon as a condition holds.
func (t *Tour) SettleUntil(done func() bool, nodes ...machine.NodeID) {
	for t.err == nil && !done() {
		t.must("an event that leads to the condition", routineAmong(nodes))
	}
}

// LoseMessages drops all messages in flight.
func (t *Tour) LoseMessages() {
	for t.try(func(e explore.Event) bool { return e.Kind == explore.Drop }) {
	}
}

// Require fails the tour if something that its story claims is not true.
func (t *Tour) Require(claim string, holds bool) {
	if !holds {
		t.fail("it is not true that " + claim)
	}
}

func routineAmong(nodes []machine.NodeID) func(explore.Event) bool {
	return func(e explore.Event) bool {
		if e.Kind == explore.Deliver && !slices.Contains(nodes, e.Envelope.From) {
			return false
		}
		return isRoutine(e) && slices.Contains(nodes, e.Node)
	}
}

func (t *Tour) must(what string, wanted func(explore.Event) bool) {
	if !t.try(wanted) {
		t.fail(what + " is not enabled")
	}
}

func (t *Tour) try(wanted func(explore.Event) bool) bool {
	if len(t.path) == maxPath {
		t.fail("it is too long for a link")
	}
	if t.err != nil {
		return false
	}
	event, violation, happened := step(t.course, wanted)
	if happened {
		t.path = append(t.path, token(event))
	}
	t.note(violation)
	return happened
}

func (t *Tour) note(v *explore.Violation) {
	if v != nil {
		t.fail(fmt.Sprintf("%s is violated: %v", v.Property, v.Why))
	}
}

func (t *Tour) fail(why string) {
	t.err = cmp.Or(t.err, fmt.Errorf("tour %q, after %d events: %s", t.name, len(t.path), why))
}

// guides returns the story of the chapter that ends with a path, and links to
// the next chapter of each tour that the path is on.
func guides(tours []*Tour, path []string) (story string, links []diagram.Choice) {
	for _, t := range tours {
		if len(path) > len(t.path) || !slices.Equal(path, t.path[:len(path)]) {
			continue
		}
		for i, c := range t.chapters {
			if c.end == len(path) {
				story = c.story
			}
			if c.end > len(path) {
				links = append(links, diagram.Choice{
					Action: fmt.Sprintf("%s, %d of %d:", t.name, i+1, len(t.chapters)),
					Detail: c.link,
					Link:   link(t.path[:c.end]),
				})
				break
			}
		}
	}
	return story, links
}
