//go:build extended

package roster_test

import (
	"context"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"maps"
	"slices"
	"strconv"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"go.uber.org/goleak"

	"github.com/tenet-go/tenet/host/disk/disktest"
	"github.com/tenet-go/tenet/host/transport"
	"github.com/tenet-go/tenet/host/transport/transporttest"
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/replicated"
)

func TestMain(m *testing.M) { goleak.VerifyTestMain(m) }

// counter counts its commands.
type counter struct {
	value  int
	panics bool
}

func (c *counter) Apply(uint64, string) string {
	if c.panics {
		panic("a faulty build")
	}
	c.value++
	return strconv.Itoa(c.value)
}

func (c *counter) Snapshot() io.WriterTo { return strings.NewReader(strconv.Itoa(c.value)) }

func (c *counter) Restore(r io.Reader) error {
	_, err := fmt.Fscan(r, &c.value)
	return err
}

// fleet runs nodes whose names are single letters. Each start is at a new address,
// and the only seed is a DNS name for all that run.
type fleet struct {
	t        *testing.T
	template replicated.Config
	net      *transporttest.Net
	count    int  // of the commands
	faulty   bool // Apply panics on the nodes that start

	operators sync.WaitGroup

	mu     sync.Mutex
	starts int
	// hasStarted means that a Start has succeeded since the last call of initOnce.
	hasStarted bool
	// lookup, if set, replaces the DNS.
	lookup func() ([]string, error)
	admin  *transport.TLS // for an init
	hosts  map[rune]string
	disks  map[rune]*disktest.Disk
	nodes  map[rune]*replicated.Node
}

// withFleet runs a test in virtual time. The founders are a, b and c.
func withFleet(t *testing.T, test func(*testing.T, *fleet)) {
	t.Helper()
	synctest.Test(t, func(t *testing.T) {
		f := &fleet{t: t, net: transporttest.New(1), hosts: map[rune]string{}, disks: map[rune]*disktest.Disk{}, nodes: map[rune]*replicated.Node{}}
		f.template.SegmentBytes = 1 << 14
		f.template.Naming = replicated.Naming{Seeds: []string{"all:1"}, Founders: []string{"a", "b", "c"}}
		defer func() { f.stop(string(slices.Collect(maps.Keys(f.nodes)))) }()
		f.initOnce()
		test(t, f)
	})
}

// initOnce has an operator create a cluster as soon as all founders run, and are empty.
func (f *fleet) initOnce() {
	ctx := f.t.Context()
	f.t.Cleanup(f.operators.Wait)
	f.mu.Lock()
	f.hasStarted = false
	f.mu.Unlock()
	f.operators.Go(func() {
		for ; ctx.Err() == nil; time.Sleep(100 * time.Millisecond) {
			f.mu.Lock()
			hosts, admin, hasStarted := slices.Sorted(maps.Values(f.hosts)), f.admin, f.hasStarted
			f.mu.Unlock()
			// A test may stop the nodes before Init has learned of its success.
			if hasStarted && len(hosts) == 0 {
				return
			}
			if len(hosts) == 0 {
				continue
			}
			soon, cancel := context.WithTimeout(ctx, 3*time.Second)
			_, err := replicated.Init(soon, hosts[0]+":1", replicated.ClientConfig{TLS: admin, Network: f.net.Host("operator")})
			cancel()
			if err == nil {
				return
			}
			f.t.Log(err)
		}
	})
}

type withDNS struct {
	transport.Network
	*fleet
}

// brokenSeed is a seed whose lookup always fails.
const brokenSeed = "broken:1"

func (n withDNS) LookupHost(_ context.Context, name string) ([]string, error) {
	if name+":1" == brokenSeed {
		return nil, errServerFailure
	}
	n.mu.Lock()
	defer n.mu.Unlock()
	if n.lookup != nil {
		return n.lookup()
	}
	return slices.Sorted(maps.Values(n.hosts)), nil
}

func (f *fleet) setAdmin(certificate *transport.TLS) {
	f.mu.Lock()
	defer f.mu.Unlock()
	f.admin = certificate
}

// fixDNS makes each lookup return an error, until repair is called.
func (f *fleet) fixDNS(err error) (repair func()) {
	set := func(lookup func() ([]string, error)) {
		f.mu.Lock()
		defer f.mu.Unlock()
		f.lookup = lookup
	}
	set(func() ([]string, error) { return nil, err })
	return func() { set(nil) }
}

// config returns the configuration for the next start of a node.
func (f *fleet) config(name rune) replicated.Config {
	f.mu.Lock()
	defer f.mu.Unlock()
	f.starts++
	if f.disks[name] == nil {
		f.disks[name] = disktest.New(uint64(f.starts))
	}
	c, host := f.template, fmt.Sprintf("%c%d", name, f.starts)
	f.hosts[name] = host
	c.Naming.Name, c.Listen = string(name), host+":1"
	c.Folder, c.Network = f.disks[name].Folder(), withDNS{f.net.Host(host), f}
	c.Logger = slog.New(slog.NewTextHandler(f.t.Output(), nil)).With("host", host)
	return c
}

func (f *fleet) try(name rune, c replicated.Config) error {
	ctx, cancel := context.WithTimeout(f.t.Context(), 30*time.Second)
	defer cancel()
	n, err := replicated.Start(ctx, &counter{panics: f.faulty}, c)
	if err == nil {
		f.mu.Lock()
		defer f.mu.Unlock()
		f.nodes[name] = n
		f.hasStarted = true
	}
	return err
}

// each runs a function for several nodes at once.
func (f *fleet) each(names string, do func(rune)) {
	var all sync.WaitGroup
	for _, name := range names {
		all.Go(func() { do(name) })
	}
	all.Wait()
}

func (f *fleet) start(names string) {
	f.t.Helper()
	f.each(names, func(name rune) { assert.NoError(f.t, f.try(name, f.config(name))) })
	require.False(f.t, f.t.Failed())
}

// stop shuts nodes down gracefully.
func (f *fleet) stop(names string) {
	f.each(names, func(name rune) { _ = f.nodes[name].Shutdown(context.Background()) }) // its disk may have crashed
	f.mu.Lock()
	defer f.mu.Unlock()
	for _, name := range names {
		delete(f.nodes, name)
		delete(f.hosts, name)
	}
}

func (f *fleet) crash(names string) {
	for _, name := range names {
		f.net.Isolate(f.hosts[name])
		f.disks[name].Crash()
	}
	f.stop(names)
}

func (f *fleet) wipe(names string) {
	f.crash(names)
	for _, name := range names {
		delete(f.disks, name)
	}
}

func (f *fleet) status(name rune) replicated.Status {
	f.t.Helper()
	s, err := f.nodes[name].Status()
	require.NoError(f.t, err)
	return s
}

func (f *fleet) voters(at rune) map[machine.NodeID]string {
	voters := map[machine.NodeID]string{}
	for _, m := range f.nodes[at].Members() {
		if m.Kind == replicated.Voter {
			voters[m.ID] = m.Address
		}
	}
	return voters
}

func (f *fleet) await(what string, limit time.Duration, done func() bool) {
	f.t.Helper()
	for end := time.Now().Add(limit); !done(); time.Sleep(100 * time.Millisecond) {
		require.True(f.t, time.Now().Before(end), what)
	}
}

// supervise waits until nodes are ready, and restarts those that learn of their
// removal only after their start. The only record of it may have been wiped.
func (f *fleet) supervise(names string) {
	f.t.Helper()
	for _, name := range names {
		f.await(fmt.Sprintf("%c is ready", name), time.Minute, func() bool {
			if errors.Is(f.nodes[name].Err(), replicated.ErrRemoved) {
				f.stop(string(name))
				f.start(string(name))
			}
			ctx, cancel := context.WithTimeout(f.t.Context(), time.Second)
			defer cancel()
			return f.nodes[name].Ready(ctx) == nil
		})
	}
}

// settle waits until exactly the running nodes are voters, at their current
// addresses, and checks that each has all commands.
func (f *fleet) settle() {
	f.t.Helper()
	want := map[machine.NodeID]string{}
	for name := range f.nodes {
		want[f.status(name).ID] = f.hosts[name] + ":1"
	}
	for name, n := range f.nodes {
		f.await(fmt.Sprintf("%c has the voters %v", name, want), time.Minute, func() bool { return maps.Equal(want, f.voters(name)) && !f.status(name).Changing })
		ctx, cancel := context.WithTimeout(f.t.Context(), time.Minute)
		result, err := n.Do(ctx, "add")
		cancel()
		f.count++
		require.NoError(f.t, err)
		require.Equal(f.t, strconv.Itoa(f.count), result)
	}
}
