//go:build extended

package released

// This file, values_test.go, samples_test.go and describe_test.go also run at the
// releases since 15c13a1f2. They must use only the API of that commit.

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	lockclient "github.com/tenet-go/tenet/lock/client"
	"github.com/tenet-go/tenet/machine"
	register "github.com/tenet-go/tenet/paxos/group"
	"github.com/tenet-go/tenet/quorum"
	"github.com/tenet-go/tenet/replicated"
	"github.com/tenet-go/tenet/rsm"
	"github.com/tenet-go/tenet/scale"
)

var fixturesSince15c13a1f2 = []fixture{
	{"ledger-raft", startLedger, replicated.Raft, true},
	{"ledger-multipaxos", startLedger, replicated.MultiPaxos, true},
}

// A ledger has its state in a Value, shares log entries, and reads the log's time
// and its active version.
type ledger struct {
	replicated.Value[[]posting]
	rsm.LogView
	version uint64
}

type posting struct {
	Text           string
	Index, Version uint64
	At             time.Time
}

var typedPostings replicated.Typed[string, struct{ Count int }]

// newLedger returns version 1 for the first run of the writer. A new cluster begins
// with that version, so the log's tail can have the activation of version 2.
func newLedger(e *env) *ledger {
	if e.writing == inSnapshot {
		return &ledger{version: 1}
	}
	return &ledger{version: 2}
}

func (l *ledger) ApplicationVersion() uint64 { return l.version }
func (*ledger) SharedEntriesVersion() uint64 { return 1 }

func (l *ledger) Apply(index uint64, command string) string {
	if command == "padding" {
		return ""
	}
	return typedPostings.Apply(command, func(text string) (result struct{ Count int }, _ error) {
		p := posting{Text: text, Version: l.ActiveVersion(index)}
		// The index and the time of a test's own command differ from run to run.
		if !strings.HasPrefix(text, afterOpen.String()) {
			p.Index = index
			p.At = l.LogTime(index)
		}
		l.State = append(l.State, p)
		result.Count = len(l.State)
		return result, nil
	})
}

func startLedger(e *env) service {
	var nodes []*replicated.Node
	var ledgers []*ledger
	for _, id := range peers.IDs() {
		c := e.config(id)
		l := newLedger(e)
		n := must(replicated.Start(e.ctx(), l, c))
		e.stops = append(e.stops, func() error { return n.Close(e.ctx()) })
		nodes = append(nodes, n)
		ledgers = append(ledgers, l)
	}
	return service{
		nodes: nodes,
		write: func(p phase) { writePostings(e, nodes, p) },
		pad:   func() { must(nodes[2].Do(e.ctx(), "padding")) },
		dump: func() {
			e.agree(func(i int) (text string) {
				require.NoError(e, nodes[i].Read(e.ctx(), func() {
					for _, p := range ledgers[i].State {
						text += describe(p) + "\n"
					}
				}))
				require.Empty(e, must(nodes[i].Status()).Problems())
				return text + retries(e, nodes[i], newLedger(e))
			})
		},
	}
}

// writePostings applies one command before the activation of the build's version, and
// then commands that share an entry. One of those is undecodable.
func writePostings(e *env, nodes []*replicated.Node, p phase) {
	must(typedPostings.Do(e.ctx(), nodes[0], p.String()+" alone"))
	if p == afterOpen {
		return
	}
	require.NoError(e, nodes[0].Activate(e.ctx(), newLedger(e).version))
	settle()
	commands := []string{fmt.Sprintf(`"%v first"`, p), `{"not":"a string"}`, fmt.Sprintf(`"%v last"`, p)}
	before := must(nodes[0].Status()).Last
	for _, result := range nodes[0].DoBatch(e.ctx(), commands) {
		require.NoError(e, result.Err)
	}
	require.Equal(e, before+1, must(nodes[0].Status()).Last, "the commands share an entry")
}

// openDeletable opens the register of register-deleted.zip on some nodes.
func (e *env) openDeletable(ids ...machine.NodeID) (registers []*register.Register[string]) {
	for _, id := range ids {
		config := register.Config{Group: 1, Nodes: must(quorum.Majority(1, 2, 3))}
		registers = append(registers, must(register.Open[string](e.host(id), config)))
	}
	return registers
}

// runNothing calls f, and then stops what f has started.
func (e *env) runNothing(f func()) {
	e.start = func(*env) service { return service{} }
	e.run(func(service) { f() })
}

// A fleet is a scale.Platform whose replicas are ready at once.
type fleet struct {
	mu      sync.Mutex
	running map[string]bool
}

func (f *fleet) names() []string {
	f.mu.Lock()
	defer f.mu.Unlock()
	return slices.Sorted(maps.Keys(f.running))
}

func (f *fleet) Replicas(context.Context) (replicas []scale.Replica, _ error) {
	for _, name := range f.names() {
		replicas = append(replicas, scale.Replica{Name: name, Ready: true})
	}
	return replicas, nil
}

func (f *fleet) Start(_ context.Context, name string) error {
	f.mu.Lock()
	defer f.mu.Unlock()
	f.running[name] = true
	return nil
}

func (*fleet) Drain(context.Context, string) error { return nil }

func (f *fleet) Stop(_ context.Context, name string) error {
	f.mu.Lock()
	defer f.mu.Unlock()
	delete(f.running, name)
	return nil
}

// runScaleLoop runs a scale.Loop on the store and the locks of scale.zip, for a
// time with each load. It gets and returns the names of the running replicas.
func (e *env) runScaleLoop(running []string, duration time.Duration, loads ...float64) []string {
	f := &fleet{running: map[string]bool{}}
	for _, name := range running {
		f.running[name] = true
	}
	e.runNothing(func() {
		store := e.startLoneKV(1)
		lockService := lockclient.NewService()
		lockNode := must(replicated.Start(e.ctx(), lockService, e.loneConfig(2)))
		e.stops = append(e.stops, func() error { return lockNode.Close(e.ctx()) })
		locks := must(lockclient.New(lockService.At(lockNode), lockclient.Config{}))
		e.stops = append(e.stops, func() error { return locks.Close(e.ctx()) })

		for _, load := range loads {
			loop := scale.Loop{
				Name:     "api",
				Policy:   scale.New(100, 1, 50),
				Load:     func(context.Context) (float64, error) { return load, nil },
				Platform: f,
				Election: scale.ElectedBy(locks),
				Store:    store,
				OnError:  func(err error) { assert.NoError(e, err) }, // such as a sample that it cannot read
			}
			ctx, cancel := context.WithCancel(e.Context())
			time.AfterFunc(duration, cancel)
			require.NoError(e, loop.Run(ctx))
		}
	})
	return f.names()
}
