package faulttest

import (
	"cmp"
	"errors"
	"fmt"
	"math/rand/v2"
	"os"
	"runtime"
	"slices"
	"time"
)

// Config describes a run.
type Config struct {
	// Nodes is the number of servers. The default is 1.
	Nodes int
	// Command returns the command line of a server, which must stay in the
	// foreground. It is called once for each node. If it is nil, the caller
	// provides the system under test, and there can be no Faults.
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
	// active. It also limits Init, and the wait for traffic in a Partition. The
	// default is two minutes.
	Recovery time.Duration

	// Faults are injected one at a time, in random order. List a fault several
	// times to repeat it.
	Faults []Fault
	// Outage is the maximum length of a fault, and twice the minimum. It should be
	// longer than a failover. The default is two seconds.
	Outage time.Duration
	// Seed determines the faults and the clients' random choices. 0 picks a seed.
	Seed uint64

	// Dir is where a failed run creates its directory. The default is os.TempDir.
	Dir string
}

func (c Config) withDefaults() Config {
	c.Nodes = cmp.Or(c.Nodes, 1)
	c.Clients = cmp.Or(c.Clients, max(6, c.Nodes))
	c.Operations = cmp.Or(c.Operations, 1000)
	c.Timeout = cmp.Or(c.Timeout, time.Second)
	c.Recovery = cmp.Or(c.Recovery, 2*time.Minute)
	c.Outage = cmp.Or(c.Outage, 2*time.Second)
	c.Dir = cmp.Or(c.Dir, os.TempDir())
	c.Seed = cmp.Or(c.Seed, 1+rand.Uint64N(1e9))
	return c
}

func (c Config) validate() error {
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
	refuse(min(c.Timeout, c.Recovery, c.Outage) < time.Millisecond,
		"Timeout %v, Recovery %v and Outage %v: each must be at least 1ms", c.Timeout, c.Recovery, c.Outage)
	refuse(c.Command == nil && (len(c.Faults) > 0 || c.Init != nil), "Faults or Init without a Command: set Command")
	for _, f := range c.Faults {
		refuse(!slices.Contains(allFaults, f), "unknown fault %q: expected one of %q", f, allFaults)
	}
	if slices.Contains(c.Faults, Partition) {
		refuse(c.Nodes == 1, "a Partition of one node: add Nodes, or use Pause")
		refuse(runtime.GOOS != "linux", "a Partition on %s: run the test on Linux, or omit the fault", runtime.GOOS)
	}
	return errors.Join(errs...)
}
