package evidence

import (
	"flag"
	"fmt"
	"io"
	"math"
	"slices"
	"strings"

	"github.com/tenet-go/tenet/explore"
	"github.com/tenet-go/tenet/internal/check/spelling"
)

// Systems registers the flags that select a system. It returns a function that
// builds the system once the flags are parsed, and that may write warnings to
// the flag set's output. It must be safe for concurrent use.
type Systems func(*flag.FlagSet) func() (*explore.System, error)

// simulation begins the names of systems that are simulated.
const simulation = "simulate"

// The flags that choose a system by its name.
const (
	modelFlag   = "model"
	plantedFlag = "planted"
)

// Flags registers the flags of the systems that can be searched: those of
// Explored, and the names of models and injected bugs.
func (p *Protocol) Flags(flags *flag.FlagSet) func() (*explore.System, error) {
	var own func() (*explore.System, error)
	if p.Explored != nil {
		own = p.Explored(flags)
	}
	model, planted := new(string), new(string)
	if len(p.Models) > 0 {
		flags.StringVar(model, modelFlag, "", "use the bounds of a named model: "+strings.Join(names(p.Models), ", "))
	}
	if len(p.Planted) > 0 {
		flags.StringVar(planted, plantedFlag, "", "inject this bug into a small model, and search for it: "+strings.Join(names(p.Planted), ", "))
	}
	return func() (*explore.System, error) {
		for _, named := range []struct {
			flag, name string
			system     func(string) (*explore.System, error)
		}{{modelFlag, *model, p.modelNamed}, {plantedFlag, *planted, p.plantedNamed}} {
			if named.name == "" {
				continue
			}
			if other := otherFlag(flags, named.flag); other != "" {
				return nil, fmt.Errorf("--%s and --%s: --%[1]s sets its own bounds, so use only one of them", named.flag, other)
			}
			return named.system(named.name)
		}
		if own == nil {
			return nil, fmt.Errorf("%s has no flags for bounds: use --%s with one of %s", p.Name, modelFlag, strings.Join(names(p.Models), ", "))
		}
		return own()
	}
}

// otherFlag returns a flag that was given besides the one of that name.
func otherFlag(flags *flag.FlagSet, name string) (other string) {
	flags.Visit(func(f *flag.Flag) {
		if f.Name != name {
			other = f.Name
		}
	})
	return other
}

func (p *Protocol) modelNamed(name string) (*explore.System, error) {
	m, err := find(p.Models, modelFlag, name)
	if err != nil {
		return nil, err
	}
	system, err := m.System()
	if err == nil && m.Bounds != "" {
		system.Bounds = text(m.Bounds)
	}
	return system, err
}

// text is a string as a fmt.Stringer.
type text string

func (t text) String() string { return string(t) }

func (p *Protocol) plantedNamed(name string) (*explore.System, error) {
	b, err := find(p.Planted, plantedFlag, name)
	if err != nil {
		return nil, err
	}
	return b.System(true)
}

type named interface{ name() string }

func (m Model) name() string   { return m.Name }
func (b Planted) name() string { return b.Name }

func names[T named](all []T) []string {
	var names []string
	for _, one := range all {
		names = append(names, one.name())
	}
	return names
}

func find[T named](all []T, flag, name string) (*T, error) {
	at := slices.IndexFunc(all, func(one T) bool { return one.name() == name })
	if at < 0 {
		return nil, fmt.Errorf("--%s %q: %s", flag, name, spelling.Hint(name, names(all)))
	}
	return &all[at], nil
}

// System builds the searchable system that flags such as "--nodes=5" select.
// The system's name consists of the protocol and the flags, so that [Named] can
// rebuild it.
func (p *Protocol) System(flags ...string) (*explore.System, error) {
	return made([]string{p.Name}, p.Flags, flags)
}

// SimulatedSystem is like [Protocol.System], but builds a system to simulate.
func (p *Protocol) SimulatedSystem(flags ...string) (*explore.System, error) {
	if p.Simulated.Systems == nil {
		return nil, fmt.Errorf("%s has no simulation", p.Name)
	}
	system, err := made([]string{simulation, p.Name}, p.Simulated.Systems, flags)
	if err == nil {
		system.Faults.Crashes = math.MaxInt // the simulation bounds them
	}
	return system, err
}

func made(words []string, systems Systems, args []string) (*explore.System, error) {
	flags := flag.NewFlagSet(words[len(words)-1], flag.ContinueOnError)
	flags.SetOutput(io.Discard)
	make := systems(flags)
	if err := flags.Parse(args); err != nil {
		return nil, err
	}
	if flags.NArg() > 0 {
		return nil, fmt.Errorf("unexpected %q: expected flags", flags.Arg(0))
	}
	system, err := make()
	if err != nil {
		return nil, err
	}
	system.Name = strings.Join(append(words, args...), " ")
	return system, nil
}

// Named rebuilds a system from the name that [Protocol.System] or
// [Protocol.SimulatedSystem] gave it. Saved schedules identify their system by
// this name.
func Named(protocols []*Protocol, name string) (*explore.System, error) {
	words := strings.Fields(name)
	simulated := len(words) > 0 && words[0] == simulation
	if simulated {
		words = words[1:]
	}
	if len(words) == 0 {
		return nil, fmt.Errorf("the schedule does not name its system: expected a line like \"# system: twopc --model=MCOneTransaction\"")
	}
	p, err := Find(protocols, words[0])
	if err != nil {
		return nil, fmt.Errorf("system %q: %w", name, err)
	}
	make := p.System
	if simulated {
		make = p.SimulatedSystem
	}
	system, err := make(words[1:]...)
	if err != nil {
		return nil, fmt.Errorf("system %q: %w", name, err)
	}
	return system, nil
}

// Find returns the protocol of that name.
func Find(protocols []*Protocol, name string) (*Protocol, error) {
	var known []string
	for _, p := range protocols {
		if p.Name == name {
			return p, nil
		}
		known = append(known, p.Name)
	}
	return nil, fmt.Errorf("unknown protocol %q: %s", name, spelling.Hint(name, known))
}
