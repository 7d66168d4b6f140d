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
	// Title says in a line what the protocol does.
	Title string
	// Within is the name of the protocol that this one is a part of, or "". A
	// part is in a subdirectory of that protocol, and is verified with it.
	Within string

	// Packages are the directorys of the protocol's code, from the module's
	// root, nil for Folder alone.
	Packages []string
	// Codec decodes messages and records.
	Codec machine.Codec

	Specification Specification
	// Models are the bounds at which code and specification are compared.
	Models []Model
	// Rules are the modules of proved rules against which the code is checked.
	Rules []Rules
	// Explored are the systems that can be searched besides the models, nil if
	// there are none.
	Explored Systems
	// Schedules is how many random schedules of the models are run.
	Schedules Amount
	// Drawn makes a system with everything, for random schedules in tests.
	Drawn     func() (*explore.System, error)
	Simulated Simulated
	// Simulator is a simulation of another kind than Simulated, such as one of
	// queues. It is nil if there is none.
	Simulator func(ctx context.Context, o Options) Rung
	// Processes runs real processes. It is nil if there are none.
	Processes func(ctx context.Context, o Options) Rung
	// Planted are bugs, at least one for each property.
	Planted []Planted
	// Missing explains why checks are missing, by their numbers.
	Missing map[int]string
}

// Folder returns the protocol's directory, from the module's root.
func (p *Protocol) Folder() string { return path.Join(p.Within, p.Name) }

// Specification says where the TLA+ modules of a protocol are.
type Specification struct {
	Files fs.FS
	// Folder has the models, and Library the modules that they use besides
	// those in the directory. Both are paths in Files.
	Folder, Library string
	// Liveness are the models with properties about whole behaviors.
	Liveness []string
	// Slow has no effect.
	//
	// Deprecated: TLC checks every model in the deep tier.
	Slow []string
	// Large are quick models that take a second or more. Package evidencetest
	// leaves them to [Protocol.Climb], unless TENET_FULL is set.
	Large []string
}

// Model is a system that is searched.
type Model struct {
	// Name is the name of the model in the specification's directory, without
	// an extension.
	Name string
	// Bounds says in words what is covered.
	Bounds string
	// System makes the system. Its name does not matter.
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

// Amount is how much is done by default, and how much if Options.Deep is set.
type Amount struct{ Default, Deep int }

func (a Amount) of(o *Options) int {
	if o.Deep {
		return a.Deep
	}
	return a.Default
}

// Simulated says how clusters are simulated.
type Simulated struct {
	// Systems are those that can be simulated, nil if there are none.
	Systems Systems
	// Timing says how long timers run, and AskEvery how often clients ask. See
	// walk.Options.
	Timing   func(machine.Timer) (least, most time.Duration)
	AskEvery time.Duration
	// Operations returns how many operations clients have asked for, and how many
	// were answered with a result. It is nil if clients do not count them.
	Operations func(explore.Ghost) (asked, answered int)
	// Runs are the simulations of Climb. Quick are those that run on each
	// mutant.
	Runs, Quick []Simulation
}

// Simulation is a series of simulated runs.
type Simulation struct {
	// Flags choose the system, as in "--nodes=5".
	Flags []string
	// Runs and Events are for the whole series and for each run. CheckEvery is
	// that of walk.Options.
	Runs, Events Amount
	CheckEvery   Amount
	// Faults are those that each run has, nil for any mix.
	Faults []walk.Fault
}

// Options returns the options of the runs. Seed, Deep and Shorten are those of
// o.
func (s *Simulation) Options(o *Options) walk.Options {
	return walk.Options{
		Seed: o.Seed, Runs: o.Count(s.Runs), Events: s.Events.of(o), CheckEvery: s.CheckEvery.of(o), Faults: s.Faults, EveryFault: s.Faults != nil,
	}
}
