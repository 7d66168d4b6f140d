package cluster

import (
	"errors"
	"fmt"

	"github.com/tenet-go/tenet/internal/harness/sim"
	"github.com/tenet-go/tenet/replicated"
)

// Diverge returns a fault that makes the results of one node wrong, by calling
// set. That node must stop, and no other. The operator then repairs it,
// and set must delete its database.
func (c *Cluster) Diverge(set func(m *sim.Machine, wrong bool)) func(sim.Fault, *sim.Machine) bool {
	return c.Alone(func(_ sim.Fault, m *sim.Machine) bool {
		if !c.Repairable() || c.app.ReplaceDead > 0 {
			return false
		}
		defer m.Excuse()()
		s := c.starts[m.ID]
		set(m, true)
		c.w.Retry(fmt.Sprintf("wait until node %d stops, because it has diverged", m.ID), func() error {
			if !errors.Is(s.err, replicated.ErrDiverged) {
				return errors.New("it has not")
			}
			return nil
		})
		release := m.Hold()
		m.Kill()
		c.repair(m)
		set(m, false)
		release()
		c.w.Retry(fmt.Sprintf("bring node %d back", m.ID), func() error { return c.At(m.ID, ready) })
		return true
	})
}
