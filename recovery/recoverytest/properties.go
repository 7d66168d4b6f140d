package recoverytest

import (
	"fmt"
	"slices"

	"github.com/tenet-go/tenet/explore"
	"github.com/tenet-go/tenet/internal/check/protocols/logmodel"
	"github.com/tenet-go/tenet/internal/check/protocols/props"
	"github.com/tenet-go/tenet/recovery/vr"
	"github.com/tenet-go/tenet/rsm/replog/logtest"
)

// The names of the properties, besides those of package logtest.
const (
	// CommittedSurvives says that each disk that is the best of some majority has
	// all that is committed.
	CommittedSurvives = "committed survives"
	// ViewIsDurable says that a node asks for a view, and answers for it, only when
	// its disk has the view.
	ViewIsDurable = "view is durable"
	// EverybodyIsBack says that, once faults have ended, all nodes have the whole
	// log, know it to be committed, and count for further commits.
	EverybodyIsBack = "everybody is back"
)

func (c Config) properties() []explore.Property {
	var all []explore.Property
	always := func(name string, holds func(g *ghost, w *explore.World) error) {
		all = append(all, explore.Property{Name: name, Holds: func(w *explore.World) error { return holds(w.Ghost.(*ghost), w) }})
	}
	reachable := func(name string, seen func(g *ghost) bool) {
		all = append(all, props.Goal(name, func(w *explore.World) bool { return seen(w.Ghost.(*ghost)) }))
	}
	always(logtest.LogOrder, func(g *ghost, _ *explore.World) error { return props.Failure(g.order.Wrong) })
	always(logmodel.AnswersAreTrue, func(g *ghost, _ *explore.World) error {
		return g.asked.AreTrue(func(data string) int {
			return len(slices.DeleteFunc(g.committed(), func(e string) bool { return e != data }))
		})
	})
	always(logmodel.ReadSafety, func(g *ghost, _ *explore.World) error { return g.asked.AreFresh(g.order.Len()) })
	always(CommittedSurvives, func(g *ghost, w *explore.World) error { return committedSurvives(w, &g.order) })
	always(ViewIsDurable, func(_ *ghost, w *explore.World) error { return viewIsDurable(w) })
	reachable("an entry is committed", func(g *ghost) bool { return g.order.Log.Len() > len(c.Committed) })
	if c.Commands > 0 {
		reachable("a command is answered", func(g *ghost) bool { return g.asked.Told(logmodel.ToldApplied) })
	}
	if c.Reads > 0 {
		reachable("the last read is answered", func(g *ghost) bool { return len(g.asked.Reads[c.Reads-1].Answers) > 0 })
	}
	return all
}

func storageOf(n *explore.Node) *vr.Storage { return n.Durable.(*vr.Storage) }

func committedSurvives(w *explore.World, committed *logmodel.Order) error {
	for _, n := range w.Nodes {
		s, voters := storageOf(n).Stamp(), 0
		for _, other := range w.Nodes {
			// Not Stamp.After: the check must not share a mistake in it.
			if o := storageOf(other).Stamp(); slices.Compare([]uint64{o.Normal, o.Op}, []uint64{s.Normal, s.Op}) <= 0 {
				voters++
			}
		}
		base, log := storageOf(n).Log()
		for i := base; 2*voters > len(w.Nodes) && i < committed.Len(); i++ {
			if i >= s.Op || log[i-base] != committed.Log.At(int(i)).Data {
				return fmt.Errorf("a view change can choose the disk of node %d, which lacks the committed entry %d", n.ID, i+1)
			}
		}
	}
	return nil
}

func viewIsDurable(w *explore.World) error {
	for _, inbox := range w.Inboxes {
		for i := range inbox.Len() {
			e, view := inbox.At(i), uint64(0)
			switch m := e.Message.(type) {
			case vr.StartViewChange:
				view = m.View
			case vr.DoViewChange:
				view = m.View
			}
			if has := storageOf(w.Nodes[e.From-1]).View(); has < view {
				return fmt.Errorf("node %d has sent %v, but its disk has view %d", e.From, e.Message, has)
			}
		}
	}
	return nil
}

func everybodyIsBack(w *explore.World) error {
	committed := w.Ghost.(*logtest.Crowd).Order.Len()
	for _, n := range w.Nodes {
		if !n.Up() {
			return fmt.Errorf("node %d is down", n.ID)
		}
		s := n.Innermost().(*vr.Node).State()
		if s.Committed != committed || s.Last != committed {
			return fmt.Errorf("node %d has %d entries and has committed %d, expected %d", n.ID, s.Last, s.Committed, committed)
		}
		for _, f := range s.Followers {
			if f.Match != committed {
				return fmt.Errorf("the match index that node %d has for node %d differs from the commit index", n.ID, f.ID)
			}
		}
	}
	return nil
}
