package scale_test

import (
	"context"
	"maps"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/host/disk/disktest"
	"github.com/tenet-go/tenet/kv"
	kvclient "github.com/tenet-go/tenet/kv/client"
	"github.com/tenet-go/tenet/lock/client"
	"github.com/tenet-go/tenet/replicated"
	"github.com/tenet-go/tenet/replicated/replicatedtest"
	"github.com/tenet-go/tenet/rsm"
	"github.com/tenet-go/tenet/scale"
)

// The times of the tests, all virtual.
const (
	every   = time.Second
	window  = 20 * time.Second
	ttl     = 2 * time.Second
	timeout = 2 * time.Second
	drain   = 10 * time.Second
	startup = 3 * time.Second
)

func testPolicy() scale.Policy {
	p := scale.New(100, 1, 20)
	p.Up.Limits = nil
	p.Down.Window, p.Idle, p.StartTimeout, p.MaxAge = window, window, window, 6*every
	return p
}

// world has the real lock service and store, and a platform that is a model.
type world struct {
	t       *testing.T
	cluster *replicatedtest.Cluster
	// store is an operator's client.
	store kv.Store

	mu       sync.Mutex
	load     float64
	replicas map[string]*replica
	// calls has the changes, such as "a: stop api-3".
	calls     []string
	decisions []decided
	problems  []string
	// faults run before the call that they are named after, and can fail it.
	faults map[string]fault
	// distort changes the platform's list.
	distort func([]scale.Replica) []scale.Replica
}

type fault func(ctx context.Context, instance string) error

type replica struct {
	readyAt           time.Time
	draining, drained bool
}

type decided struct {
	by     string
	sample scale.Sample
	scale.Decision
}

const storeAddress = "store:7000"

func simulate(t *testing.T, f func(*testing.T, *world)) {
	t.Helper()
	locks := replicatedtest.Config{Nodes: 1, App: func() rsm.StateMachine { return client.NewService() }}
	replicatedtest.Run(t, locks, func(t *testing.T, c *replicatedtest.Cluster) {
		service := kvclient.NewService()
		node, err := replicated.Start(t.Context(), service, replicated.Config{
			ID: 1, Peers: replicated.Peers{1: storeAddress}, Folder: disktest.New(1).Folder(), Network: c.Network.Host("store"),
		})
		require.NoError(t, err)
		defer func() { assert.NoError(t, node.Close(t.Context())) }()
		c.Leader()
		w := &world{t: t, cluster: c, store: kvclient.New(service.At(node)), replicas: map[string]*replica{}, faults: map[string]fault{}}
		f(t, w)
	})
}

// scaler is one instance of the loop, on a machine of its own. It is also that
// instance's Platform.
type scaler struct {
	*world
	name  string
	loop  scale.Loop
	locks *client.Locks
	// stop ends the instance in order. It may be called twice.
	stop func()
}

// start runs an instance. The caller must stop it.
func (w *world) start(name string, changes ...func(*scale.Loop)) *scaler {
	s := w.prepare(name)
	for _, change := range changes {
		change(&s.loop)
	}
	ctx, cancel := context.WithCancel(w.t.Context())
	result := make(chan error)
	go func() { result <- s.loop.Run(ctx) }()
	disconnect := s.stop
	s.stop = sync.OnceFunc(func() {
		cancel()
		err := <-result
		disconnect()
		assert.NoError(w.t, err)
	})
	// The instance that starts first is elected first. The odd time keeps the steps of a
	// test from coinciding with a round.
	time.Sleep(every/2 + 13*time.Millisecond)
	return s
}

func (w *world) prepare(name string) *scaler {
	config := replicated.ClientConfig{Network: w.cluster.Network.Host(name)}
	toLocks := replicated.NewClient([]string{replicatedtest.Host(1) + ":7000"}, config)
	toStore := replicated.NewClient([]string{storeAddress}, config)
	locks, err := client.New(toLocks, client.Config{TTL: ttl})
	require.NoError(w.t, err)
	s := &scaler{world: w, name: name, locks: locks}
	s.loop = scale.Loop{
		Name: "api", Instance: name, Policy: testPolicy(),
		Load: s.measure, Platform: s, Election: scale.ElectedBy(locks), Store: kvclient.New(toStore),
		Every: every, Timeout: timeout, DrainTimeout: drain,
		OnDecision: func(sample scale.Sample, d scale.Decision) {
			w.with(func() { w.decisions = append(w.decisions, decided{name, sample, d}) })
		},
		OnError: func(err error) { w.with(func() { w.problems = append(w.problems, name+": "+err.Error()) }) },
	}
	s.stop = func() {
		ctx, cancel := context.WithTimeout(context.Background(), timeout)
		defer cancel()
		_ = locks.Close(ctx) // the machine may be partitioned
		assert.NoError(w.t, toLocks.Close())
		assert.NoError(w.t, toStore.Close())
	}
	return s
}

// kill ends the instance without a word to the lock service or the store.
func (s *scaler) kill() {
	s.cluster.Network.Isolate(s.name)
	s.stop()
}

func (s *scaler) inject(ctx context.Context, call string) error {
	var f fault
	s.with(func() { f = s.faults[call] })
	if f == nil {
		return nil
	}
	return f(ctx, s.name)
}

func (s *scaler) measure(ctx context.Context) (load float64, err error) {
	if err := s.inject(ctx, "load"); err != nil {
		return 0, err
	}
	s.with(func() { load = s.load })
	return load, nil
}

func (s *scaler) Replicas(ctx context.Context) (list []scale.Replica, err error) {
	if err := s.inject(ctx, "list"); err != nil {
		return nil, err
	}
	s.with(func() {
		for _, name := range slices.Sorted(maps.Keys(s.replicas)) {
			r := s.replicas[name]
			list = append(list, scale.Replica{Name: name, Ready: !r.draining && !time.Now().Before(r.readyAt)})
		}
		if s.distort != nil {
			list = s.distort(list)
		}
	})
	return list, nil
}

func (s *scaler) Start(ctx context.Context, name string) error {
	if err := s.inject(ctx, "start"); err != nil {
		return err
	}
	s.with(func() {
		if s.replicas[name] == nil {
			s.calls = append(s.calls, s.name+": start "+name)
			s.replicas[name] = &replica{readyAt: time.Now().Add(startup)}
		}
	})
	return nil
}

// Drain takes the replica out of service at once. A fault delays or fails the rest.
func (s *scaler) Drain(ctx context.Context, name string) error {
	var r *replica
	s.with(func() {
		if r = s.replicas[name]; r != nil {
			s.calls = append(s.calls, s.name+": drain "+name)
			r.draining = true
		}
	})
	if err := s.inject(ctx, "drain"); err != nil {
		return err
	}
	if r != nil && ctx.Err() == nil {
		s.with(func() { r.drained = true })
	}
	return nil
}

func (s *scaler) Stop(ctx context.Context, name string) error {
	var r *replica
	s.with(func() { r = s.replicas[name] })
	if err := s.inject(ctx, "stop"); err != nil {
		return err
	}
	s.with(func() {
		if r != nil && s.replicas[name] == r {
			assert.True(s.t, r.drained, "%s stops %s, which has not drained", s.name, name)
			s.calls = append(s.calls, s.name+": stop "+name)
			delete(s.replicas, name)
		}
	})
	return nil
}

func (w *world) with(f func()) {
	w.mu.Lock()
	defer w.mu.Unlock()
	f()
}

func (w *world) setLoad(load float64) { w.with(func() { w.load = load }) }

// fail sets the fault of a call, or removes it if f is nil.
func (w *world) fail(call string, f fault) { w.with(func() { w.faults[call] = f }) }

// running returns the names of the replicas that exist, sorted as text.
func (w *world) running() (names []string) {
	w.with(func() { names = slices.Sorted(maps.Keys(w.replicas)) })
	return names
}

// called returns the changes that contain a text.
func (w *world) called(text string) (calls []string) {
	w.with(func() { calls = containing(w.calls, text) })
	return calls
}

// reported returns the problems that contain a text.
func (w *world) reported(text string) (problems []string) {
	w.with(func() { problems = containing(w.problems, text) })
	return problems
}

func containing(lines []string, text string) []string {
	return slices.DeleteFunc(slices.Clone(lines), func(line string) bool { return !strings.Contains(line, text) })
}

func (w *world) decided() (all []decided) {
	w.with(func() { all = slices.Clone(w.decisions) })
	return all
}

func (w *world) lastDecision() decided {
	w.t.Helper()
	all := w.decided()
	require.NotEmpty(w.t, all)
	return all[len(all)-1]
}

// forget clears the records.
func (w *world) forget() { w.with(func() { w.calls, w.decisions, w.problems = nil, nil, nil }) }

// until waits for a condition, for at most five windows.
func (w *world) until(what string, holds func() bool) {
	w.t.Helper()
	for began := time.Now(); !holds(); time.Sleep(every / 10) {
		if time.Since(began) > 5*window {
			require.FailNow(w.t, "never: "+what, "running: %v\nproblems: %q\nlast: %v", w.running(), w.reported(""), w.lastDecision())
		}
	}
}

// settle sets a load, and checks that the service arrives at its count and stays
// there with all replicas ready and no problem reported. It clears the records.
func (w *world) settle(load float64, count int) {
	w.t.Helper()
	w.setLoad(load)
	w.until("the count suits the load", func() bool {
		all := w.decided()
		return len(w.running()) == count && len(all) > 0 && all[len(all)-1].Replicas == count
	})
	time.Sleep(startup + timeout)
	w.forget()
	time.Sleep(2 * every)
	require.Empty(w.t, w.reported(""))
	require.Empty(w.t, w.called(""))
	require.Len(w.t, w.running(), count)
	require.Zero(w.t, w.lastDecision().sample.Starting)
	w.forget()
}

// hang is a fault that lasts until the call's context ends.
func hang(ctx context.Context, _ string) error {
	<-ctx.Done()
	return ctx.Err()
}

// refuse is a fault that fails at once.
func refuse(context.Context, string) error { return assert.AnError }

// only limits a fault to one instance.
func only(instance string, f fault) fault {
	return func(ctx context.Context, caller string) error {
		if caller != instance {
			return nil
		}
		return f(ctx, caller)
	}
}

// stall returns a fault that ignores its context, and lets the call go on after release.
func stall() (f fault, release func()) {
	released := make(chan struct{})
	return func(context.Context, string) error {
		<-released
		return nil
	}, sync.OnceFunc(func() { close(released) })
}
