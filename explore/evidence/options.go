package evidence

import (
	"fmt"
	"slices"
	"time"
)

// Options selects the checks, their length, and how they are reported.
type Options struct {
	// Deep uses the larger bounds. This takes hours, and gigabytes in the
	// directory for temporary files.
	Deep bool
	// Shorten divides the number of random schedules and simulated runs of Deep,
	// and the time of its real processes. None falls below the default amount.
	// Models are always searched completely. 0 means 1.
	Shorten int
	// Only, if it is not nil, selects checks by the names that
	// [Protocol.Checks] returns.
	Only func(check string) bool
	// Seed is the first seed of schedules, simulations and faults.
	Seed uint64
	// Progress, if not nil, is called often with a description of the current
	// work. It must be safe for concurrent use.
	Progress func(what string)
	// Report, if not nil, is called with the result of each check as it ends.
	Report func(Rung)
}

// Say reports progress.
func (o *Options) Say(format string, args ...any) {
	if o.Progress != nil {
		o.Progress(fmt.Sprintf(format, args...))
	}
}

// Count returns how many runs a random check has.
func (o *Options) Count(runs Amount) int { return scaled(o, runs.Default, runs.Deep) }

// Duration returns the length of a timed check: quick by default, or deep,
// reduced by Shorten, if Deep is set.
func (o *Options) Duration(quick, deep time.Duration) time.Duration { return scaled(o, quick, deep) }

func scaled[N int | time.Duration](o *Options, quick, deep N) N {
	if !o.Deep {
		return quick
	}
	return max(deep/N(max(o.Shorten, 1)), min(quick, deep))
}

// The names of the checks other than models.
const (
	checkProof      = "proof"
	checkRules      = "rules"
	checkSchedules  = "schedules"
	checkSimulation = "simulation"
	checkProcesses  = "processes"
	checkPlanted    = "planted"
)

// Checks returns the names of the checks that the protocol has with these
// options: "raft/MCTerms" for a model, "raft/proof", "raft/rules",
// "raft/schedules", "raft/simulation", "raft/processes" and "raft/planted". The
// schedules include the default models, which they run on.
func (p *Protocol) Checks(o Options) []string {
	var all []string
	add := func(name string, exists bool) {
		if exists && p.selected(&o, name) {
			all = append(all, p.Name+"/"+name)
		}
	}
	add(checkProof, len(p.Specification.Proofs()) > 0)
	for _, m := range p.searched(&o) {
		add(m.Name, true)
	}
	for _, name := range p.Specification.Liveness {
		add(name, true)
	}
	add(checkRules, len(p.Rules) > 0)
	add(checkSchedules, o.Count(p.Schedules) > 0)
	add(checkSimulation, p.Simulator != nil || len(p.Simulated.Runs) > 0)
	add(checkProcesses, p.Processes != nil)
	add(checkPlanted, len(p.Planted) > 0)
	return all
}

func (p *Protocol) selected(o *Options, check string) bool {
	return o.Only == nil || o.Only(p.Name+"/"+check)
}

// includes reports whether a model belongs to the tier that the options select.
func (p *Protocol) includes(o *Options, m *Model) bool {
	switch {
	case o.Deep:
		return true
	case m.Deep:
		return false
	}
	return o.Only != nil || !slices.Contains(p.OnRequest, m.Name)
}

// searched returns the models within the bounds of the options.
func (p *Protocol) searched(o *Options) (models []*Model) {
	for i := range p.Models {
		if m := &p.Models[i]; p.includes(o, m) && (!m.CodeOnly || m.Reduced && !m.Huge || p.Specification.Files == nil) {
			models = append(models, m)
		}
	}
	return models
}
