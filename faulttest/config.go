package faulttest

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"math/rand/v2"
	"os"
	"runtime"
	"slices"
	"time"
)

// Config describes a run. [Options] has further settings.
type Config struct {
	// Nodes is the number of servers. The default is 1.
	Nodes int
	// Command returns the command line of a server, which must stay in the
	// foreground. It is called once for each node. If it is nil, the caller
	// provides the system under test, and Faults can have only custom faults.
	Command func(*Node) []string
	// Init, if set, returns a command line that runs to completion before the
	// node's first start, such as initdb.
	Init func(*Node) []string
	// Unprivileged runs the commands as the user nobody if the test runs as root.
	Unprivileged bool

	// Workload is required.
	Workload Workload
	// Clients is the number of concurrent clients, which are assigned to the nodes
	// in turn. It must be at least Nodes. The default is the larger of 6 and Nodes.
	Clients int
	// Operations is how many operations must succeed while no fault is active, in
	// equal shares before, between and after the faults. The default is 1,000.
	Operations int
	// Timeout limits each operation. The default is one second.
	Timeout time.Duration
	// Recovery limits how long a client may go without success while no fault is
	// active. It also limits Init, Setup, an [Injector], and the waits for a leader
	// and for traffic in a Partition. The default is two minutes.
	Recovery time.Duration

	// Faults are injected in random order. List a fault several times to repeat it.
	Faults []Fault
	// Outage, if set, replaces [Options.Failover]: each fault lasts between half of
	// Outage and Outage, whether or not the system has reacted.
	Outage time.Duration
	// Seed determines the faults and the clients' random choices. 0 picks a seed.
	Seed uint64

	// Dir is where a failed run creates its directory. The default is os.TempDir.
	Dir string
}

// Options has the further settings of [RunWith] and [CheckWith]. All are optional.
type Options struct {
	// Setup, if set, runs after the servers have started and before the workload,
	// for example to join the nodes or to create a table. The servers may not listen
	// yet, so it is called again after an error, for up to Recovery.
	Setup func(ctx context.Context, cluster []*Node) error
	// Leader, if set, reports whether a node regards itself as the leader. It is
	// called for several nodes at once, each under Timeout. [AtLeader] needs it.
	// Before the first fault, exactly one node must say so.
	Leader func(context.Context, *Node) (bool, error)

	// CustomFaults defines further kinds of faults, which Faults can then list.
	CustomFaults map[Fault]Injector
	// Overlap is how many faults may be active at once, each on another node. Where
	// a fault would end, the next one begins, and then they heal together. The
	// default is 1.
	Overlap int
	// Failover limits how long a fault waits for the system to react. It then lasts
	// at least one to two seconds more. The default is 30 seconds, until the waits
	// have used up a quarter of the -timeout of go test, or of the time that the
	// run's context had left.
	//
	// The system has reacted when a client of a healthy node has completed a write.
	// If the target still runs, that write may have gone to the target. So Leader
	// must also name a healthy node or, if Leader is nil, a client of the target must
	// have had an error. A fault that leaves fewer than half of the nodes healthy
	// waits for no reaction.
	Failover time.Duration
}

// settings is all that describes a run. Config cannot take the fields of Options,
// because a new field would break the literals of Config without field names.
type settings struct {
	Config
	Options
}

func (c settings) withDefaults() settings {
	c.Nodes = cmp.Or(c.Nodes, 1)
	c.Clients = cmp.Or(c.Clients, max(6, c.Nodes))
	c.Operations = cmp.Or(c.Operations, 1000)
	c.Timeout = cmp.Or(c.Timeout, time.Second)
	c.Recovery = cmp.Or(c.Recovery, 2*time.Minute)
	c.Overlap = cmp.Or(c.Overlap, 1)
	if c.Outage == 0 {
		c.Failover = cmp.Or(c.Failover, defaultFailover)
	}
	c.Dir = cmp.Or(c.Dir, os.TempDir())
	c.Seed = cmp.Or(c.Seed, 1+rand.Uint64N(1e9))
	return c
}

func (c settings) validate() error {
	var errs []error
	refuse := func(wrong bool, format string, args ...any) {
		if wrong {
			errs = append(errs, fmt.Errorf("faulttest: "+format, args...))
		}
	}
	refuse(c.Workload.connect == nil, "no Workload: set one, such as Register")
	refuse(c.Workload.err != nil, "%w", c.Workload.err)
	refuse(c.Nodes < 0 || c.Operations < 0, "%d Nodes and %d Operations: neither may be negative", c.Nodes, c.Operations)
	refuse(c.Clients < c.Nodes, "%d Clients for %d Nodes: each node needs a client", c.Clients, c.Nodes)
	refuse(min(c.Timeout, c.Recovery) < time.Millisecond, "Timeout %v and Recovery %v: each must be at least 1ms", c.Timeout, c.Recovery)
	refuse(c.Outage != 0 && c.Outage < time.Millisecond, "Outage %v: it must be at least 1ms", c.Outage)
	refuse(c.Failover != 0 && c.Failover < time.Millisecond, "Failover %v: it must be at least 1ms", c.Failover)
	refuse(c.Outage != 0 && c.Failover != 0, "both Outage and Failover: set Outage for faults of a fixed length, or Failover to wait for a reaction")
	refuse(c.Overlap < 1 || c.Overlap > max(1, c.Nodes), "Overlap %d: expected 1 to the number of Nodes, which is %d", c.Overlap, c.Nodes)
	refuse(c.Command == nil && c.Init != nil, "Init without a Command: set Command")

	custom := slices.Sorted(maps.Keys(c.CustomFaults))
	for _, f := range custom {
		_, atLeader := f.split()
		refuse(f == "" || atLeader || slices.Contains(builtinFaults, f), "a custom fault is named %q, which is reserved: rename it", f)
		refuse(c.CustomFaults[f] == nil, "the custom fault %q is nil: set an Injector", f)
	}
	known := slices.Concat(builtinFaults, custom)
	distinct := slices.Compact(slices.Sorted(slices.Values(c.Faults)))
	for _, f := range distinct {
		kind, atLeader := f.split()
		refuse(!slices.Contains(known, kind), "unknown fault %q: expected one of %q, or add it to Options.CustomFaults", kind, known)
		refuse(c.Command == nil && slices.Contains(builtinFaults, kind), "the fault %q without a Command: set Command", f)
		refuse(atLeader && c.Leader == nil, "the fault %q without Leader: set Options.Leader", f)
		refuse(atLeader && kind == KillAll, "the fault %q: use AtLeader(Kill), or KillAll", f)
		refuse(kind == Partition && c.Nodes == 1, "a Partition of one node: add Nodes, or use Pause")
		refuse(kind == Partition && runtime.GOOS != "linux", "a Partition on %s: run the test on Linux, or omit the fault", runtime.GOOS)
	}
	return errors.Join(errs...)
}

// hangLimit is how long a call may outlast its context. A call that is merely
// blocked by the faults gets the time to return after they have healed.
func (c settings) hangLimit() time.Duration {
	longestFault := cmp.Or(c.Outage, c.Failover+defaultLength)
	return max(c.Recovery, time.Duration(c.Overlap)*longestFault)
}
