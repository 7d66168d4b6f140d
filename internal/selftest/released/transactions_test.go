//go:build extended

package released

// See services_81f45b62_test.go: this file must use only the API of that commit.

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"log/slog"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/replicated"
	"github.com/tenet-go/tenet/twopc/coordinator"
)

// A stage is how far a transaction got before the release's coordinator stopped.
type stage string

const (
	// These have a commit record. Without it, recovery would abort the first, and
	// leave the second to an operator.
	decided       stage = "decided"        // both branches are prepared
	halfCommitted stage = "half-committed" // only the second branch is prepared
	// This has an abort record, and only the second branch is prepared.
	halfAborted stage = "half-aborted"
	// This has no record, and both branches are prepared.
	undecided stage = "undecided"
	// This is not in doubt.
	finished stage = "finished"
)

// The resources of a transaction, in the order of its branches. Long names fill
// the log quickly, and compress well.
var (
	firstResource  = "first" + strings.Repeat(".", 250)
	secondResource = "second" + strings.Repeat(".", 249)
)

// A branch is the work of one transaction at one resource.
type branch struct {
	Phase  string // "" for padding
	Stage  stage
	Second bool
	State  string // "active", "prepared", "committed" or "aborted"
}

// branches is the state of both resources, which is a file in the fixture.
type branches struct {
	// failing keeps each transaction at its stage, while the fixture is written.
	failing bool

	mu   sync.Mutex
	byID map[string]branch
}

// loadBranches also arranges that the file is written after the coordinators,
// which start later, have stopped.
func loadBranches(e *env) *branches {
	all := &branches{failing: e.writing != 0, byID: map[string]branch{}}
	file := filepath.Join(e.dir, "branches.json")
	if text, err := os.ReadFile(file); !errors.Is(err, fs.ErrNotExist) {
		require.NoError(e, json.Unmarshal(must(text, err), &all.byID))
	}
	e.stops = append(e.stops, func() error {
		all.mu.Lock()
		defer all.mu.Unlock()
		return os.WriteFile(file, must(json.Marshal(all.byID)), 0o644)
	})
	return all
}

func (all *branches) get(id string) branch {
	all.mu.Lock()
	defer all.mu.Unlock()
	return all.byID[id]
}

func (all *branches) set(id string, b branch, state string) {
	all.mu.Lock()
	defer all.mu.Unlock()
	b.State = state
	all.byID[id] = b
	if b.Phase == "" && state == "committed" {
		delete(all.byID, id) // keeps the fixture small
	}
}

// describe returns a line for each branch, without its random ID.
func (all *branches) describe() string {
	all.mu.Lock()
	defer all.mu.Unlock()
	var lines []string
	for _, b := range all.byID {
		position := map[bool]string{false: "first", true: "second"}[b.Second]
		lines = append(lines, fmt.Sprintf("%s, %s: the %s branch is %s", b.Phase, b.Stage, position, b.State))
	}
	slices.Sort(lines)
	return strings.Join(lines, "\n")
}

// A resource is a coordinator.Resource that has the first or the second branch
// of each transaction.
type resource struct {
	*branches
	second bool
}

var errInjected = errors.New("injected failure")

func (r resource) Prepare(ctx context.Context, id string) error {
	b := r.get(id)
	r.set(id, b, "prepared")
	switch {
	case r.second && b.Stage == halfAborted:
		return errInjected // as if the response were lost
	case r.second && b.Stage == undecided:
		<-ctx.Done()
		return ctx.Err()
	}
	return nil
}

func (r resource) Commit(_ context.Context, id string) error { return r.finish(id, "committed") }

func (r resource) Abort(_ context.Context, id string) error { return r.finish(id, "aborted") }

func (r resource) finish(id, outcome string) error {
	b := r.get(id)
	if b.State != "prepared" {
		return nil
	}
	if r.failing && b.staysPrepared() {
		return errInjected
	}
	r.set(id, b, outcome)
	return nil
}

func (b branch) staysPrepared() bool {
	switch b.Stage {
	case decided, undecided:
		return true
	case halfCommitted, halfAborted:
		return b.Second
	default:
		return false
	}
}

func (r resource) Recover(context.Context) (ids []string, _ error) {
	r.mu.Lock()
	defer r.mu.Unlock()
	for id, b := range r.byID {
		if b.Second == r.second && b.State == "prepared" {
			ids = append(ids, id)
		}
	}
	return ids, nil
}

// run runs a transaction with a branch at each resource.
func (all *branches) run(ctx context.Context, c *coordinator.Coordinator, phase string, s stage) error {
	return c.Run(ctx, func(_ context.Context, tx *coordinator.Tx) error {
		for _, name := range []string{firstResource, secondResource} {
			id, err := tx.Branch(name)
			if err != nil {
				return err
			}
			all.set(id, branch{Phase: phase, Stage: s, Second: name == secondResource}, "active")
		}
		return nil
	})
}

// leaveInDoubt runs a transaction for each stage.
func (all *branches) leaveInDoubt(e *env, c *coordinator.Coordinator, p phase) {
	require.ErrorIs(e, all.run(e.ctx(), c, p.String(), decided), coordinator.ErrUnknown)
	require.NoError(e, all.run(e.ctx(), c, p.String(), halfCommitted))
	require.ErrorIs(e, all.run(e.ctx(), c, p.String(), halfAborted), coordinator.ErrAborted)
	// The restart between the phases would log an abort for an earlier one.
	if p == inTail {
		go func() { _ = all.run(e.Context(), c, p.String(), undecided) }() // fails at Close
		synctest.Wait()
	}
}

func startReplicatedCoordinator(e *env) service {
	var configs []coordinator.Config
	for _, id := range peers.IDs() {
		configs = append(configs, coordinator.Config{Replicated: new(e.config(id))})
	}
	return startCoordinators(e, configs)
}

func startLocalCoordinator(e *env) service {
	return startCoordinators(e, []coordinator.Config{{Dir: e.config(1).Dir}})
}

func startCoordinators(e *env, configs []coordinator.Config) service {
	all := loadBranches(e)
	found := all.describe() // before recovery changes it
	var coordinators []*coordinator.Coordinator
	var nodes []*replicated.Node
	for _, config := range configs {
		config.Name = "released"
		config.Resources = map[string]coordinator.Resource{firstResource: resource{all, false}, secondResource: resource{all, true}}
		config.Timeout = time.Hour // would abort the undecided transaction
		config.Logger = slog.New(slog.DiscardHandler)
		c := must(coordinator.Open(e.ctx(), config))
		e.stops = append(e.stops, c.Close)
		coordinators = append(coordinators, c)
		if c.Node() != nil {
			nodes = append(nodes, c.Node())
		}
	}
	return service{
		nodes: nodes,
		write: func(p phase) {
			require.NoError(e, all.run(e.ctx(), coordinators[0], p.String(), finished))
			if p != afterOpen {
				all.leaveInDoubt(e, coordinators[0], p)
			}
		},
		pad:   func() { require.NoError(e, all.run(e.ctx(), coordinators[0], "", finished)) },
		check: func() { e.printf("# before recovery\n%s", found) },
		dump: func() {
			for _, c := range coordinators {
				require.Empty(e, must(c.InDoubt(e.ctx())))
			}
			all.requireRightOutcomes(e)
			e.printf("%s", all.describe())
		},
	}
}

// requireRightOutcomes does not rely on the release's transcript.
func (all *branches) requireRightOutcomes(e *env) {
	want := map[stage]string{
		decided: "committed", halfCommitted: "committed", finished: "committed",
		halfAborted: "aborted", undecided: "aborted",
	}
	all.mu.Lock()
	defer all.mu.Unlock()
	for _, b := range all.byID {
		require.Equal(e, want[b.Stage], b.State, "%+v", b)
	}
}

// openLocalCoordinator returns the transcript of the coordinator whose log is not
// replicated.
func (e *env) openLocalCoordinator() string {
	e.unpack(e.path("coordinator-local.zip"))
	require.NotEqual(e, "00000001.wal", filepath.Base(e.segments(1)[0]), "the log is compacted")
	e.start = startLocalCoordinator
	return e.transcript(nil)
}
