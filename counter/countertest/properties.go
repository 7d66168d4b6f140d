package countertest

import (
	"bytes"
	"errors"
	"fmt"

	"github.com/tenet-go/tenet/counter"
	"github.com/tenet-go/tenet/explore"
	"github.com/tenet-go/tenet/internal/check/protocols/props"
	"github.com/tenet-go/tenet/machine"
)

// The names of the properties that always hold.
const (
	// CountedOnce says that all storages together have each increment that is
	// durable exactly once. Among them are all of which a client was told.
	CountedOnce = "every increment counts once"
	// ViewsAreParts says that the value at each node is the sum of some of these
	// increments, each once, and that the node's own are among them.
	ViewsAreParts = "a value is a sum of increments"
	// OneContent says that nodes that know the same version of a share know the
	// same.
	OneContent = "a version has one content"
	// NotNegative says that a bounded counter is not below zero at any node.
	NotNegative = "a bounded counter is not negative"
	// AnswersFit says that only those are answered who have asked.
	AnswersFit = "answers fit"
)

// The names of the properties that hold eventually: once faults have ended,
// they hold again and again, however the run continues.
const (
	// Converges says that all nodes know the same, which is all that is durable.
	Converges = "all nodes have the same value"
	// HeirsTakeOver says that the share of a node that has retired moves into that
	// of its heir.
	HeirsTakeOver = "heirs take over"
)

// world is a world of this package's systems.
type world struct{ *explore.World }

func (w *world) ghost() *Ghost { return w.Ghost.(*Ghost) }

// nodeOf returns the machine of a node that is up, without those that tests have
// wrapped around it.
func nodeOf(n *explore.Node) *counter.Node { return n.Innermost().(*counter.Node) }

func storageOf(n *explore.Node) *counter.Storage { return n.Durable.(*counter.Storage) }

// truth returns what all storages know together.
func (w *world) truth() (*counter.Storage, error) {
	all := w.Nodes[0].Durable.Clone().(*counter.Storage)
	for _, n := range w.Nodes[1:] {
		for _, r := range storageOf(n).Records() {
			if err := all.Add(r); err != nil {
				return nil, err
			}
		}
	}
	return all, nil
}

func safety() []explore.Property {
	return []explore.Property{
		props.Always(CountedOnce, countedOnce), props.Always(ViewsAreParts, viewsAreParts), props.Always(OneContent, oneContent),
		props.Always(NotNegative, notNegative), props.Always(AnswersFit, answersFit),
	}
}

func liveness() []explore.Property {
	return []explore.Property{props.Eventually(Converges, converges), props.Eventually(HeirsTakeOver, heirsTakeOver)}
}

func total(shares []counter.Share) (sum int64) {
	for i := range shares {
		sum += shares[i].Total
	}
	return sum
}

func countedOnce(w *world) error {
	all, err := w.truth()
	if err != nil {
		return err
	}
	want := int64(0)
	w.ghost().counted(func(_ int, _ machine.NodeID, amount int64) bool {
		want += amount
		return true
	})
	if got := total(all.Shares()); got != want {
		return fmt.Errorf("the storages of all nodes add up to %d, but clients have counted %d", got, want)
	}
	return nil
}

// mostParts limits for how many increments all sums are tried. Simulations have
// more: they rely on the other properties.
const mostParts = 6

func viewsAreParts(w *world) error {
	var parts []int64
	own := map[machine.NodeID]int64{}
	most := false
	w.ghost().counted(func(_ int, node machine.NodeID, amount int64) bool {
		parts = append(parts, amount)
		own[node] += amount
		most = len(parts) > mostParts
		return !most
	})
	if most {
		return nil
	}
	for _, n := range w.Nodes {
		if !n.Up() {
			continue
		}
		var others []int64
		w.ghost().counted(func(_ int, node machine.NodeID, amount int64) bool {
			if node != n.ID {
				others = append(others, amount)
			}
			return true
		})
		got, err := nodeOf(n).Value()
		if err != nil {
			return err
		}
		if !isSum(got-own[n.ID], others) {
			return fmt.Errorf("the value at node %d is %d, which is not the sum of its own %d and some of the increments %v of others", n.ID, got, own[n.ID], others)
		}
	}
	return nil
}

// isSum reports whether n is the sum of some of the parts, each at most once.
func isSum(n int64, parts []int64) bool {
	if len(parts) == 0 {
		return n == 0
	}
	return isSum(n, parts[1:]) || isSum(n-parts[0], parts[1:])
}

func oneContent(w *world) error {
	for _, n := range w.Nodes {
		if !n.Up() {
			continue
		}
		for _, known := range nodeOf(n).Shares() {
			for _, own := range storageOf(w.Nodes[known.Replica.Node-1]).Shares() {
				if own.Replica != known.Replica {
					continue
				}
				if known.Version > own.Version || known.Version == own.Version && !bytes.Equal(known.AppendTo(nil), own.AppendTo(nil)) {
					return fmt.Errorf("node %d has the share (%v), but its owner's storage has (%v)", n.ID, known, own)
				}
			}
		}
	}
	return nil
}

func notNegative(w *world) error {
	if !w.ghost().config.Bounded {
		return nil
	}
	for _, n := range w.Nodes {
		if n.Up() && total(nodeOf(n).Shares()) < 0 {
			return fmt.Errorf("the value at node %d is %d", n.ID, total(nodeOf(n).Shares()))
		}
	}
	return nil
}

func answersFit(w *world) error {
	for _, status := range w.ghost().Requests {
		if status == Wrong {
			return errors.New("a client received a response without a pending request")
		}
	}
	return nil
}

func converges(w *world) error {
	all, err := w.truth()
	if err != nil {
		return err
	}
	for _, n := range w.Nodes {
		if !n.Up() {
			return fmt.Errorf("node %d is down", n.ID)
		}
		known, want := nodeOf(n).Shares(), all.Shares()
		if fmt.Sprint(known) != fmt.Sprint(want) {
			return fmt.Errorf("node %d knows %v, expected %v", n.ID, known, want)
		}
	}
	return nil
}

func heirsTakeOver(w *world) error {
	for _, n := range w.Nodes {
		if !n.Up() {
			return fmt.Errorf("node %d is down", n.ID)
		}
		shares := nodeOf(n).Shares()
		for _, s := range shares {
			if s.Transfers != nil && s.Transfers.Closed && !closed(shares, s.Transfers.Heir) {
				return fmt.Errorf("node %d has the retired share (%v), which its heir has not taken over", n.ID, s)
			}
		}
	}
	return nil
}

func closed(shares []counter.Share, r counter.Replica) bool {
	for _, s := range shares {
		if s.Replica == r {
			return s.Transfers != nil && s.Transfers.Closed
		}
	}
	return false
}
