package evidence

import (
	"context"
	"io/fs"
	"path"
	"time"

	"github.com/tenet-go/tenet/explore"
	"github.com/tenet-go/tenet/explore/walk"
	"github.com/tenet-go/tenet/machine"
)

// Protocol describes a protocol to the tools that check it. Only Name, Title,
// and Explored or Models are required. If another field is empty, its check is
// not run, and Missing gives the reason.
type Protocol struct {
	// Name is the name of the protocol on the command line. In this module, the
	// directory, the specification and the page of the protocol have this name
	// too.
	Name string
	// Title describes the protocol in one line.
	Title string
	// Within is the name of the protocol that this one is a part of, or "". A
	// part is in a subdirectory of that protocol, and is verified with it.
	Within string

	// Packages are the directories of the protocol's code, relative to the
	// module root. Nil means only [Protocol.Folder].
	Packages []string
	// Codec decodes messages and records.
	Codec machine.Codec

	Specification Specification
	// Models are the bounded systems in which the code is compared with the
	// specification.
	Models []Model
	// OnRequest names models that take several seconds. Climb skips them unless
	// Options.Deep or Options.Only is set. Unlike Deep models, they have their
	// share of the random schedules then.
	OnRequest []string
	// Rules are the modules of proved rules against which the code is checked.
	Rules []Rules
	// Explored defines the flags that select a system to search, as an
	// alternative to a model. It may be nil.
	Explored Systems
	// Schedules is how many random schedules of the models are run.
	Schedules Amount
	// Drawn builds a system with all features enabled, for random schedules in
	// tests.
	Drawn     func() (*explore.System, error)
	Simulated Simulated
	// Simulator runs a custom simulation, such as a queueing model, that
	// Simulated cannot describe. It may be nil.
	Simulator func(ctx context.Context, o Options) Rung
	// Processes runs real processes. It is nil if there are none.
	Processes func(ctx context.Context, o Options) Rung
	// Planted are the injected bugs, at least one for each property.
	Planted []Planted
	// Missing gives the reason for each kind of check that the protocol lacks,
	// keyed by Rung.Rung.
	Missing map[int]string
}

// Folder returns the protocol's directory, from the module's root.
func (p *Protocol) Folder() string { return path.Join(p.Within, p.Name) }

// Specification locates the TLA+ modules of a protocol.
type Specification struct {
	Files fs.FS
	// Folder is the directory of the models, and Library is the directory of
	// the shared modules that they use. Both are paths in Files.
	Folder, Library string
	// Liveness names the models that have temporal properties.
	Liveness []string
	// Large are quick models that take a second or more. Package evidencetest
	// leaves them to [Protocol.Climb], unless TENET_FULL is set.
	Large []string
}

// Model is a system with fixed bounds, which is searched exhaustively.
type Model struct {
	// Name is the name of the model in the specification's directory, without
	// an extension.
	Name string
	// Bounds describes the model's bounds in words.
	Bounds string
	// System builds the system. Its Name is ignored.
	System func() (*explore.System, error)
	// Quick models take about a second. Tests use them, and so does the search
	// for each injected bug. Together they take every action.
	Quick bool
	// Deep means that a model takes more than a few seconds. Climb skips it
	// unless Options.Deep is set.
	Deep bool
	// CodeOnly means that the specification has no such model.
	CodeOnly bool
	// Reduced means that a CodeOnly model is searched with all reductions.
	// Unlike other CodeOnly models, Climb searches it.
	Reduced bool
	// Huge means that a Reduced model takes minutes and gigabytes. Climb skips
	// it even with Options.Deep; tenet explore can search it.
	Huge bool
}

// Amount is a count with one value by default and one for Options.Deep.
type Amount struct{ Default, Deep int }

func (a Amount) of(o *Options) int {
	if o.Deep {
		return a.Deep
	}
	return a.Default
}

// Simulated configures the simulation of clusters.
type Simulated struct {
	// Systems defines the flags that select a system to simulate. It may be
	// nil.
	Systems Systems
	// Timing gives the duration of timers, and AskEvery the interval between
	// client requests. See walk.Options.
	Timing   func(machine.Timer) (least, most time.Duration)
	AskEvery time.Duration
	// Operations returns the number of operations that clients requested, and
	// of those that returned a result. It is nil if clients do not count them.
	Operations func(explore.Ghost) (asked, answered int)
	// Runs are the simulations of Climb. Quick are those that run on each
	// mutant.
	Runs, Quick []Simulation
}

// Simulation is a series of simulated runs.
type Simulation struct {
	// Flags choose the system, as in "--nodes=5".
	Flags []string
	// Runs is the number of runs, and Events the number of events per run.
	// CheckEvery is as in walk.Options.
	Runs, Events Amount
	CheckEvery   Amount
	// Faults are the kinds of faults in each run. Nil means a random subset.
	Faults []walk.Fault
}

// Options returns the options of the runs, using the Seed, Deep and Shorten of
// o.
func (s *Simulation) Options(o *Options) walk.Options {
	return walk.Options{
		Seed: o.Seed, Runs: o.Count(s.Runs), Events: s.Events.of(o), CheckEvery: s.CheckEvery.of(o), Faults: s.Faults, EveryFault: s.Faults != nil,
	}
}
