package declare

import (
	"cmp"
	"flag"
	"fmt"
	"math"
	"slices"

	"github.com/tenet-go/tenet/explore"
	"github.com/tenet-go/tenet/explore/evidence"
	"github.com/tenet-go/tenet/internal/check/protocols/bounds"
	"github.com/tenet-go/tenet/machine"
)

// Unlimited is the upper limit of a flag that has none.
const Unlimited = math.MaxInt

// Flags is a flag set that validates ranges and node IDs before a system is
// built, so that errors name the flag.
type Flags struct {
	*flag.FlagSet
	// Cluster returns the IDs that lists of nodes may contain. [Flags.Size]
	// sets it.
	Cluster func() []machine.NodeID

	ranges, others []func(*bounds.Problems)
}

// Systems returns the systems that the flags of define select.
func Systems(define func(*Flags) bounds.Build) evidence.Systems {
	return func(set *flag.FlagSet) bounds.Build {
		f := &Flags{FlagSet: set}
		build := define(f)
		return func() (*explore.System, error) {
			var wrong bounds.Problems
			for _, checks := range [][]func(*bounds.Problems){f.ranges, f.others} {
				for _, check := range checks {
					check(&wrong)
				}
				if wrong != nil {
					return nil, wrong.Err()
				}
			}
			return build()
		}
	}
}

// Range defines an integer flag with a value from least to most, and returns p.
func (f *Flags) Range(p *int, name string, byDefault, least, most int, usage string) *int {
	f.IntVar(p, name, byDefault, usage)
	f.ranges = append(f.ranges, func(wrong *bounds.Problems) {
		if most == Unlimited {
			wrong.Require(*p >= least, "--%s %d: expected %d or more", name, *p, least)
		} else if err := evidence.Between(name, *p, least, most); err != nil {
			*wrong = append(*wrong, err)
		}
	})
	return p
}

// Int is [Flags.Range] with a new variable.
func (f *Flags) Int(name string, byDefault, least, most int, usage string) *int {
	return f.Range(new(int), name, byDefault, least, most, usage)
}

// Size defines the flag for the size of a cluster whose IDs start at 1, and
// returns p.
func (f *Flags) Size(p *int, name string, byDefault, least int, usage string) *int {
	f.Cluster = func() []machine.NodeID { return bounds.Nodes(1, *p) }
	return f.Range(p, name, byDefault, least, evidence.MostNodes, usage)
}

// Check adds a validation that runs if all integer flags are in range.
func (f *Flags) Check(check func(*bounds.Problems)) { f.others = append(f.others, check) }

// Warn writes a warning to the flag set's output for each of the named flags
// that is set. It is for combinations that a user is unlikely to intend, but
// that scripts and saved schedules may contain.
func (f *Flags) Warn(problem string, names ...string) {
	f.Visit(func(set *flag.Flag) {
		if slices.Contains(names, set.Name) {
			fmt.Fprintf(f.Output(), "--%s %s\n", set.Name, problem)
		}
	})
}

// Nodes defines a flag that lists nodes of the cluster.
func (f *Flags) Nodes(p *[]machine.NodeID, name string, byDefault []machine.NodeID, usage string) {
	evidence.NodesVar(f.FlagSet, p, name, byDefault, usage)
	f.Check(func(wrong *bounds.Problems) { wrong.Within(f.Cluster(), "--"+name, *p...) })
}

// Scopes defines the flag --scopes, which lists nodes from 1 to *size for each
// client. The current value is the default.
func (f *Flags) Scopes(p *[][]machine.NodeID, size *int) {
	evidence.ScopesVar(f.FlagSet, p, "scopes", *p, "participants of each client's transaction, as `lists` such as 1,2/2,3 for two clients")
	f.Check(func(wrong *bounds.Problems) { wrong.Scopes("--scopes", *p, bounds.Nodes(1, *size)) })
}

// Crashes defines the flags --crashes and, unless crashing is nil, --crashing.
// The current values are the defaults.
func (f *Flags) Crashes(crashes *int, crashing *[]machine.NodeID) {
	f.Range(crashes, "crashes", *crashes, 0, Unlimited, "maximum total number of crashes")
	if crashing != nil {
		f.Nodes(crashing, "crashing", *crashing, "nodes that may crash (empty: all)")
	}
}

// Quorums defines the flags --phase1 and --phase2, the quorum sizes of Flexible
// Paxos among *size acceptors.
func (f *Flags) Quorums(phase1, phase2, size *int) {
	f.IntVar(phase1, "phase1", 0, "quorum size of phase 1 (default a majority)")
	f.IntVar(phase2, "phase2", 0, "quorum size of phase 2 (default a majority)")
	f.Check(func(wrong *bounds.Problems) {
		a, b := cmp.Or(*phase1, *size/2+1), cmp.Or(*phase2, *size/2+1)
		wrong.Require(min(a, b) > 0 && max(a, b) <= *size && a+b > *size,
			"--phase1 %d --phase2 %d: expected quorum sizes from 1 to %d that add up to more than %[3]d", a, b, *size)
	})
}

// Clients defines the flags --clients and --keys of a logtest.Workload, which
// has one byte for the number of a client. The current values are the defaults.
func (f *Flags) Clients(clients, keys *int) {
	f.Range(clients, "clients", *clients, 1, 255, "number of clients, each with a continuous stream of requests")
	f.Range(keys, "keys", *keys, 1, 10_000, "number of keys that the clients read and write")
}

// Network defines the flag --network.
func (f *Flags) Network(p *explore.Network) { evidence.NetworkVar(f.FlagSet, p) }
