package sim

import (
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"strings"
	"time"

	"github.com/tenet-go/tenet/internal/harness/service"
	"github.com/tenet-go/tenet/internal/sched"
	"github.com/tenet-go/tenet/machine"
)

// System is a service as the simulator sees it.
type System struct {
	Name string
	// Description, unless it is nil, adds its settings and the scenarios of the contract.
	Description *service.Description
	// Settings add to the common ones, or replace those with the same name.
	Settings []Setting
	// Faults are the keys of Service.Faults. They replace common faults of the same name.
	Faults []string
	// Marks are the prefixes of the marks that it can reach, besides disk and host.
	Marks []string
	// Favored are scenarios that are the only way into much of its code. They share an
	// eighth of the seeds.
	Favored []string
	// Coarse are scenarios whose long runs would cost too much in exact time. After
	// their first seconds, time advances in steps of a millisecond.
	Coarse []string
	// SkipsProofs turns off the checks of package assumed, which are about Tenet's own
	// services and would only slow down a user's tests.
	SkipsProofs bool
	// New returns the service of one run. It is called in the main process.
	New func(*World) Service
}

// Find returns the system with a name.
func Find(systems []*System, name string) (*System, error) {
	var names []string
	for _, s := range systems {
		if s.Name == name {
			return s, nil
		}
		names = append(names, s.Name)
	}
	return nil, fmt.Errorf("unknown system %q, expected one of: %s", name, strings.Join(names, " "))
}

// Setting is a choice that the seed makes.
type Setting = service.Setting

// Choice returns a setting whose values are separated by spaces.
func Choice(name, values string) Setting { return service.Choice(name, values) }

var planSettings = []Setting{Choice("density", "sparse dense")}

// Drills is the setting of a system whose runs can end with drills. Those cost several
// times as much as the faults before them, so few runs have them.
var Drills = Choice("drills", "off off on")

// AllSettings returns the common settings, the system's own and its description's.
func (s *System) AllSettings() []Setting {
	if s.Description == nil {
		return service.Merge(service.CommonSettings, planSettings, s.Settings)
	}
	return service.Merge(service.CommonSettings, planSettings, s.Settings, s.Description.Settings, scenarioSettings)
}

// AllFaults returns the kinds of faults that the system is given, sorted.
func (s *System) AllFaults() []string {
	kinds := slices.AppendSeq(slices.Clone(s.Faults), maps.Keys(commonFaults))
	slices.Sort(kinds)
	return slices.Compact(kinds)
}

// AllMarks returns the marks that the system can reach, sorted.
func (s *System) AllMarks() []sched.Mark {
	return slices.DeleteFunc(sched.Marks(), func(m sched.Mark) bool {
		prefix, _, _ := strings.Cut(string(m), ":")
		return prefix != "disk" && prefix != "host" && !slices.Contains(s.Marks, prefix)
	})
}

// Plan decides a run completely. It can be written as JSON.
// A plan lasts at most 1 hour, and has at most 20,000 faults, in any order.
// Settings are as for --set.
type Plan struct {
	System string `json:"system"`
	// Seed is for the choices within the run: scheduling, latencies, operations.
	Seed     uint64            `json:"seed"`
	Settings map[string]string `json:"settings"`
	// Duration is how long faults begin.
	Duration time.Duration `json:"duration_nanoseconds"`
	Faults   []Fault       `json:"faults"`
	// Trace is that of the run for which the plan was saved. See Diverges.
	Trace string `json:"trace_hash,omitempty"`
}

// Fault is one fault of a plan.
// At is its start, within the plan's duration, and For its length.
type Fault struct {
	Kind string        `json:"kind"`
	At   time.Duration `json:"at_nanoseconds"`
	For  time.Duration `json:"for_nanoseconds"`
	// Node counts through the machines in use, from 1, and wraps around. 0 is the
	// leader. With On, the fault hits the node that has reached it, and Node is
	// ignored.
	Node machine.NodeID `json:"node"`
	// On delays the fault until a node reaches this mark, unless it is "".
	On sched.Mark `json:"on,omitempty"`
	// Within, unless it is 0, drops the fault if On is not reached so soon after At.
	Within time.Duration `json:"within_nanoseconds,omitempty"`
	// Seed is for the details, such as the sides of a partition.
	Seed uint64 `json:"seed"`

	// patient lets half of the arrivals at the mark pass. The first arrival of a task is
	// often a mere question, such as that for the members before their change.
	patient bool
}

func (f Fault) String() string {
	text := fmt.Sprintf("%s at %v for %v", f.Kind, f.At.Round(time.Millisecond), f.For.Round(time.Millisecond))
	if f.On != "" {
		text += fmt.Sprintf(", on %q", f.On)
	}
	return text
}

// Rand returns the source of the fault's details.
func (f Fault) Rand() *rand.Rand { return rand.New(rand.NewPCG(f.Seed, 0)) }

// Describe lists the settings that are not the plainest, and the faults, one a line.
func (s *System) Describe(p Plan) string {
	text := "settings:"
	for _, setting := range s.AllSettings() {
		if value, set := p.Settings[setting.Name]; set && value != setting.Values[0] {
			text += fmt.Sprintf(" %s=%s", setting.Name, value)
		}
	}
	if text == "settings:" {
		text += " the defaults"
	}
	lines := []string{text}
	for _, f := range p.Faults {
		lines = append(lines, f.String())
	}
	return strings.Join(lines, "\nfault: ")
}

// Limits of a plan.
const (
	maxDuration = time.Hour
	maxFaults   = 20_000
)

// Check returns an error unless the system can run the plan.
func (s *System) Check(p Plan) error {
	if p.System != s.Name {
		return fmt.Errorf("the plan is for the system %q, expected %q", p.System, s.Name)
	}
	var names []string
	for _, setting := range s.AllSettings() {
		names = append(names, setting.Name)
		values := slices.Concat(setting.Values, setting.OnRequest)
		if value, set := p.Settings[setting.Name]; set && !slices.Contains(values, value) {
			return fmt.Errorf("the setting %s is %q, expected one of: %s", setting.Name, value,
				strings.Join(slices.Compact(values), " "))
		}
	}
	for _, name := range slices.Sorted(maps.Keys(p.Settings)) {
		if !slices.Contains(names, name) {
			return fmt.Errorf("unknown setting %q, expected one of: %s", name, strings.Join(names, " "))
		}
	}
	if p.Duration < 0 || p.Duration > maxDuration || len(p.Faults) > maxFaults {
		return fmt.Errorf("the plan has %d faults in %v, expected at most %d in 0 to %v", len(p.Faults), p.Duration, maxFaults, maxDuration)
	}
	if p.Scenario() != PlannedFaults && len(p.Faults) > 0 {
		return fmt.Errorf("the scenario %s draws its own faults: remove those of the plan, or set the scenario to %s", p.Scenario(), PlannedFaults)
	}
	kinds := s.AllFaults()
	for _, f := range p.Faults {
		switch {
		case !slices.Contains(kinds, f.Kind):
			return fmt.Errorf("unknown fault %q, expected one of: %s", f.Kind, strings.Join(kinds, " "))
		case f.At < 0 || f.At > p.Duration || f.For < 0 || f.For > maxDuration:
			return fmt.Errorf("fault %v: expected a start within the plan's %v, and a length of 0 to %v", f, p.Duration, maxDuration)
		case f.On != "" && !slices.Contains(s.AllMarks(), f.On):
			return fmt.Errorf("fault %v: unknown mark: the plan is from another version", f)
		}
	}
	return nil
}

func must[T any](v T, err error) T {
	if err != nil {
		panic(err)
	}
	return v
}
