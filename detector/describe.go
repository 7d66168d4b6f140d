package detector

import "fmt"

// Describe returns the state as human-readable lines.
func (p *Prober) Describe() []string {
	lines := p.describe()
	if p.pending.open {
		asked := ""
		if p.pending.asked {
			asked = fmt.Sprintf(", indirect probe acknowledged by %v", p.pending.witnesses[:p.pending.n])
		}
		lines = append(lines, fmt.Sprintf("waits for %d since %v%s", p.pending.target, p.pending.at, asked))
	}
	for i := range p.suspicions {
		s := &p.suspicions[i]
		lines = append(lines, fmt.Sprintf("suspects %d since %v, accusers %v", s.member, s.since, s.accusers[:s.n]))
	}
	return lines
}

// Describe returns the state as human-readable lines.
func (w *Watcher) Describe() []string {
	lines := w.describe()
	for i := range w.watches {
		if one := &w.watches[i]; one.estimator.Watching() {
			lines = append(lines, fmt.Sprintf("expects %d until %v", one.member, one.estimator.Deadline()))
		}
	}
	return lines
}

// describe returns what both kinds of members know.
func (n *node) describe() []string {
	lines := []string{fmt.Sprintf("last probe or heartbeat at %v, strain %d", n.heard, n.strain)}
	switch {
	case n.left:
		lines[0] = "has left"
	case !n.begun:
		lines[0] = "starting"
	}
	for i := range n.table {
		lines = append(lines, n.table[i].member().String())
	}
	return lines
}

// Describe returns the stored state as one human-readable line.
func (s *Storage) Describe() []string { return []string{fmt.Sprintf("life %d", s.life)} }
