package admission

import (
	"errors"
	"slices"

	"github.com/tenet-go/tenet/host/internal/rank"
	"github.com/tenet-go/tenet/host/internal/survey"
	"github.com/tenet-go/tenet/machine"
)

// enforce acts on a survey. It returns an error if the host must stop.
func (m *Monitor) enforce(view *rank.View) error {
	c := &m.config
	m.rt.Lock(&m.ranking)
	defer m.ranking.Unlock()
	m.refreshDates(view)

	var conflicting []survey.Response
	for _, id := range view.Conflicting() {
		conflicting = append(conflicting, view.Survey.Responses[id])
	}
	if len(conflicting) > 0 {
		m.adoptOldestAge(view)
	}

	by, err := view.Exclusion()
	if errors.Is(err, rank.ErrTwoClusters) {
		return m.yield(view.Addresses(by), err)
	}
	if err != nil {
		c.History.Exclude(view.Addresses(by))
		c.History.Flush() // the process may exit without Close
		return err
	}

	m.breakTie(view, conflicting)
	// A survey without responses clears no node.
	if view.ExcludedBy != nil && len(view.Survey.Responses) > 0 {
		c.History.ClearExclusion()
	}
	for _, id := range view.Allies() {
		c.Fitness.CheckProgress(id, view.Survey.Responses[id].Progress[c.Node.ID])
	}
	c.Fitness.SetIsolation(view.Isolation())
	if warning := m.suspects.update(view); warning != "" {
		c.Logger.Warn(warning)
	}
	return nil
}

// CompareClusters applies the rule for two clusters to the nodes at some addresses,
// which a service has found in another cluster. If this node must give way, the host
// stops with the returned error.
func (m *Monitor) CompareClusters(addresses []string) error {
	view := m.view(m.survey())
	others := m.fetchOtherClusters(addresses)

	m.rt.Lock(&m.ranking)
	defer m.ranking.Unlock()
	m.refreshDates(view)
	m.adoptOldestAge(view)

	i := slices.IndexFunc(others, view.YieldsTo)
	if i < 0 {
		m.breakTie(view, others)
		return nil
	}
	r := others[i]
	why := view.TwoClusters([]machine.NodeID{r.Node}, r)
	err := m.yield(map[machine.NodeID]string{r.Node: r.Address}, why)
	m.config.Life.Stop(err)
	return err
}

// fetchOtherClusters returns the responses from those addresses at which a node of
// another cluster runs.
func (m *Monitor) fetchOtherClusters(addresses []string) []survey.Response {
	c := &m.config
	var others []survey.Response
	for _, address := range addresses[:min(len(addresses), survey.MaxTargets)] {
		r, err := c.Client.Fetch(c.Life.Context(), address)
		if err != nil {
			continue
		}
		// A node of this cluster may have taken the address since.
		if !c.Describe().SameCluster(r.Description) {
			others = append(others, r)
		}
	}
	return others
}

// The callers of the following methods hold m.ranking.

// refreshDates gives a view the latest age, which another goroutine may have increased
// since the survey. See breakTie for why that matters.
func (m *Monitor) refreshDates(view *rank.View) {
	view.Dates = m.config.History.DatesAt(m.rt.Now())
}

// adoptOldestAge adopts the age of the oldest ally. Founders start at different times,
// and must not rank their cluster differently.
func (m *Monitor) adoptOldestAge(view *rank.View) {
	if founded, ok := view.OlderFounding(); ok {
		m.config.History.Backdate(founded)
		m.refreshDates(view)
	}
}

// breakTie adds a random time to the age of a cluster of one node that ties with another
// cluster. Both sides do so until one is clearly older. They cannot both give way: ages
// only grow, and each side compares its latest age with one that the other has had.
func (m *Monitor) breakTie(view *rank.View, others []survey.Response) {
	if len(view.Members) > 1 {
		return // the nodes of a larger cluster would draw different ages
	}
	if m.yielded || !slices.ContainsFunc(others, view.Ties) {
		return
	}
	m.config.History.AddAge(m.rt.Jitter(rank.TieWindow))
	m.config.History.Flush()
}

// yield records that this node gives way to others, and returns why it does.
func (m *Monitor) yield(to map[machine.NodeID]string, why error) error {
	m.yielded = true
	return m.config.storeYielded(to, why)
}
