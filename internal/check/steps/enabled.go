package steps

import (
	"bytes"
	"slices"

	"github.com/tenet-go/tenet/explore"
)

// enabled reports whether e is among the system's candidates in w, without listing
// them. A request must be known to be offered.
func enabled(system *explore.System, w *explore.World, e explore.Event) bool {
	place := system.Place(e.Node)
	n := w.Nodes[place]
	possible := n.Up()
	switch e.Kind {
	case explore.Deliver, explore.Drop:
		_, there := w.Inboxes[place].Without(e.Envelope)
		possible = n.Up() && there
	case explore.Fire:
		possible = slices.Contains(n.Timers, e.Timer)
	case explore.Persist:
		possible = len(n.Unsynced) > 0
	case explore.Crash:
		possible = n.Up() && w.Crashes < system.Faults.Crashes && system.MayCrash(e.Node) && e.Kept <= n.UnsyncedRecords()
	case explore.Recover:
		possible = !n.Up()
	case explore.Tick:
		possible = system.Clocks.Unit > 0 && system.Clocks.MayTick(w.Readings(), place)
	case explore.Ask, explore.Flush:
	}
	return possible && system.Allows(n, e)
}

// offered returns the request of a client in w that has the node and the operation
// of e. It prefers the same request ID.
func offered(w *explore.World, e explore.Event) (_ explore.Event, found bool) {
	id, op := e.Request.ID, e.Request.Op.AppendTo(nil)
	for _, o := range w.Ghost.Offers() {
		if o.Node == e.Node && (!found || o.Request.ID == id) && bytes.Equal(o.Request.Op.AppendTo(nil), op) {
			e.Request, found = o.Request, true
		}
	}
	return e, found
}
