package detectortest

import (
	"fmt"

	"github.com/tenet-go/tenet/detector"
	"github.com/tenet-go/tenet/explore"
	"github.com/tenet-go/tenet/internal/check/protocols/props"
)

// The names of the properties that always hold.
const (
	// NoReturn says that a node never returns to what it thought of an earlier
	// incarnation, or to an earlier status of the same one: the dead stay dead.
	NoReturn = "a dead incarnation never returns"
	// ChangesAreTold says that the application is told of each change, and of
	// nothing else.
	ChangesAreTold = "the application is told all changes"
	// LivesAreDurable says that no message names a life that its sender might
	// begin again after a crash.
	LivesAreDurable = "a life is durable before others hear of it"
	// PausesAccuseNobody says that a node that was paused does not blame others
	// for it.
	PausesAccuseNobody = "a paused node accuses nobody"
	// NobodyIsAhead says that incarnations are begun only by the member itself.
	NobodyIsAhead = "nobody is ahead of a member"
)

// The names of the properties that hold in the end.
const (
	// TheLivingAreTrusted says that once faults have ended, members that run take
	// each other for alive, and members that have left for gone.
	TheLivingAreTrusted = "the living are trusted"
)

func safety() []explore.Property {
	properties := []explore.Property{{Name: NobodyIsAhead, Holds: nobodyIsAhead}}
	for _, name := range []string{NoReturn, ChangesAreTold, LivesAreDurable, PausesAccuseNobody} {
		properties = append(properties, explore.Property{Name: name, Holds: func(w *explore.World) error {
			return props.Failure(w.Ghost.(*Ghost).wrong[name])
		}})
	}
	return properties
}

func nobodyIsAhead(w *explore.World) error {
	for _, of := range w.Nodes {
		life := max(of.Durable.(*detector.Storage).Life(), 1) // all are taken to have begun
		latest := detector.NewIncarnation(life+1, 0) - 1
		if of.Up() {
			latest = incarnationOf(nodeOf(of))
		}
		for _, n := range w.Nodes {
			if !n.Up() || n == of {
				continue
			}
			if m, known := nodeOf(n).Member(of.ID); known && m.Incarnation > latest {
				return fmt.Errorf("node %d reports %v, but that member's latest incarnation is %v", n.ID, m, latest)
			}
		}
	}
	return nil
}

func incarnationOf(n detector.Node) detector.Incarnation {
	m, _ := n.Member(n.ID())
	return m.Incarnation
}

func liveness() []explore.Property {
	return []explore.Property{{Name: TheLivingAreTrusted, Kind: explore.Eventually, Holds: livingAreTrusted}}
}

func livingAreTrusted(w *explore.World) error {
	for _, n := range w.Nodes {
		if !n.Up() {
			return fmt.Errorf("node %d is down", n.ID)
		}
		if nodeOf(n).HasLeft() {
			continue
		}
		for _, of := range w.Nodes {
			m, known := nodeOf(n).Member(of.ID)
			switch gone := of.Up() && nodeOf(of).HasLeft(); {
			case !known:
				return fmt.Errorf("node %d does not know node %d", n.ID, of.ID)
			case gone && m.Status < detector.Dead, !gone && m.Status != detector.Alive:
				return fmt.Errorf("node %d reports %v", n.ID, m)
			}
		}
	}
	return nil
}

func reachable(name string, holds func(observer detector.Node, m detector.Member, of *explore.Node) bool) explore.Property {
	return explore.Property{Name: name, Kind: explore.Reachable, Holds: func(w *explore.World) error {
		for _, n := range w.Nodes {
			for _, of := range w.Nodes {
				if !n.Up() || n == of {
					continue
				}
				if m, known := nodeOf(n).Member(of.ID); known && holds(nodeOf(n), m, of) {
					return nil
				}
			}
		}
		return props.ErrNotReached
	}}
}

// situations are those that every simulation reaches.
func situations() []explore.Property {
	return []explore.Property{
		reachable("a crash is detected", func(_ detector.Node, m detector.Member, of *explore.Node) bool {
			return m.Status == detector.Dead && !of.Up()
		}),
		reachable("a member is seen in its next life", func(_ detector.Node, m detector.Member, _ *explore.Node) bool {
			return m.Status == detector.Alive && m.Incarnation.Life() > 1
		}),
		reachable("a member is wrongly taken for dead", func(_ detector.Node, m detector.Member, of *explore.Node) bool {
			return m.Status == detector.Dead && of.Up() && incarnationOf(nodeOf(of)) == m.Incarnation
		}),
		reachable("a member contradicts", func(_ detector.Node, m detector.Member, _ *explore.Node) bool {
			return m.Status == detector.Alive && m.Incarnation.Turn() > 0
		}),
	}
}

// reachability returns the situations that a system reaches that is searched. A
// member becomes suspect after two intervals, and dead after three.
func reachability(c *Config) []explore.Property {
	all := situations()
	if c.Crashes == 0 {
		all = all[2:]
	}
	switch c.Until {
	case 1:
		all = nil
	case 2:
		all = all[len(all)-1:]
	}
	if c.Nodes > 2 {
		all = append(all, reachable("others are asked to probe", func(observer detector.Node, _ detector.Member, _ *explore.Node) bool {
			return observer.(*detector.Prober).State().Asked
		}))
	}
	if len(c.Leaving) > 0 {
		all = append(all, reachable("a member is known to have left", func(_ detector.Node, m detector.Member, _ *explore.Node) bool {
			return m.Status == detector.Left
		}))
	}
	return all
}
