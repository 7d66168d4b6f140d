package replicated_test

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"io"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/replicated"
	"github.com/tenet-go/tenet/replicated/replicatedtest"
	"github.com/tenet-go/tenet/rsm"
)

// These tests follow docs/build/state.md. Each application advances the cursor that a
// command names, and returns it. So a result shows whether the state has survived.

// cursorApp is one build of that application.
type cursorApp[T any] struct {
	replicated.Value[T]
	version uint64
	advance func(state *T, name string) int
}

func (a *cursorApp[T]) ApplicationVersion() uint64 { return a.version }

func (a *cursorApp[T]) Apply(_ uint64, name string) string {
	return fmt.Sprint(a.advance(&a.State, name))
}

type cursorState struct{ Cursors map[string]int }

func advanceIn(cursors map[string]int, name string) int {
	cursors[name]++
	return cursors[name]
}

func firstCursorBuild() rsm.StateMachine {
	return &cursorApp[cursorState]{advance: func(s *cursorState, name string) int { return advanceIn(s.Cursors, name) }}
}

// cursorCluster is a cluster whose nodes start with the build that was deployed last.
type cursorCluster struct {
	*replicatedtest.Cluster
	t     *testing.T
	ctx   context.Context
	build func() rsm.StateMachine
	// position is that of the cursor "ann".
	position int
}

// runCursors starts three nodes, each of which has a snapshot with a cursor.
func runCursors(t *testing.T, first func() rsm.StateMachine, story func(*testing.T, *cursorCluster)) {
	c := &cursorCluster{build: first}
	config := replicatedtest.Config{App: func() rsm.StateMachine { return c.build() }}
	replicatedtest.Run(t, config, func(t *testing.T, cluster *replicatedtest.Cluster) {
		ctx, cancel := context.WithTimeout(t.Context(), time.Hour)
		defer cancel()
		c.Cluster, c.t, c.ctx = cluster, t, ctx
		c.advanceAt(1)
		c.compactAll()
		story(t, c)
	})
}

func (c *cursorCluster) advanceAt(id machine.NodeID) {
	c.t.Helper()
	c.position++
	result, err := c.Node(id).Do(c.ctx, "ann")
	require.NoError(c.t, err)
	require.Equal(c.t, fmt.Sprint(c.position), result)
}

func (c *cursorCluster) compact(id machine.NodeID) {
	c.t.Helper()
	require.NoError(c.t, c.Node(id).Read(c.ctx, func() {})) // so that it has applied all commands
	require.NoError(c.t, c.Node(id).Compact())
}

func (c *cursorCluster) compactAll() {
	c.t.Helper()
	for id := machine.NodeID(1); id <= 3; id++ {
		c.compact(id)
	}
}

// deploy restarts each node with a build, lets it write a snapshot, and then calls check.
func (c *cursorCluster) deploy(build func() rsm.StateMachine, check func()) {
	c.t.Helper()
	c.build = build
	for id := machine.NodeID(1); id <= 3; id++ {
		c.Stop(id)
		c.Start(id)
		c.advanceAt(id)
		c.compact(id)
		check()
	}
}

func (c *cursorCluster) verify() {
	c.t.Helper()
	_, err := c.Node(c.Leader()).Verify(c.ctx)
	require.NoError(c.t, err)
}

// refuses checks that a build does not restore the snapshot of node 1, and that the
// deployed build then starts as if nothing had happened.
func (c *cursorCluster) refuses(build func() rsm.StateMachine, message string) {
	c.t.Helper()
	c.Stop(1)
	node, err := replicated.Start(c.ctx, build(), c.ConfigOf(1))
	if err == nil {
		err = node.Wait(c.ctx)
	}
	require.ErrorContains(c.t, err, message)
	c.Start(1)
	c.advanceAt(1)
}

// finish checks that a restarted node and a new one have the state of the others.
func (c *cursorCluster) finish() {
	c.t.Helper()
	c.Crash(2)
	c.Start(2)
	c.advanceAt(2)
	member := c.Join()
	require.NoError(c.t, c.Node(1).Add(c.ctx, member))
	c.advanceAt(member.ID)
	c.verify()
}

// pinningState adds a field, which only the command "pin" of version 1 fills.
type pinningState struct {
	Pins    map[string]int
	Cursors map[string]int
}

func pinningBuild() rsm.StateMachine {
	return &cursorApp[pinningState]{version: 1, advance: func(s *pinningState, name string) int {
		switch name {
		case "pin":
			return advanceIn(s.Pins, name)
		case "unpin":
			clear(s.Pins)
			return 0
		default:
			return advanceIn(s.Cursors, name)
		}
	}}
}

func TestValueAddAField(t *testing.T) {
	runCursors(t, firstCursorBuild, func(t *testing.T, c *cursorCluster) {
		c.deploy(pinningBuild, c.verify)
		c.deploy(firstCursorBuild, c.verify) // a rollback
		c.deploy(pinningBuild, c.verify)

		result, err := c.Node(1).DoVersion(c.ctx, 1, "pin")
		require.NoError(t, err)
		require.Equal(t, "1", result)
		c.finish()
	})
}

func TestValueRemoveAField(t *testing.T) {
	withoutPins := func() rsm.StateMachine {
		app := firstCursorBuild().(*cursorApp[cursorState])
		app.version = 1
		return app
	}
	runCursors(t, pinningBuild, func(t *testing.T, c *cursorCluster) {
		_, err := c.Node(1).DoVersion(c.ctx, 1, "pin")
		require.NoError(t, err)
		c.compactAll()
		c.refuses(withoutPins, `data in the field "Pins"`)

		_, err = c.Node(1).DoVersion(c.ctx, 1, "unpin")
		require.NoError(t, err)
		c.compactAll()
		c.deploy(withoutPins, c.verify)
		c.finish()
	})
}

func TestValueRenameAField(t *testing.T) {
	type renamed struct{ Offsets map[string]int }
	careless := func() rsm.StateMachine {
		return &cursorApp[renamed]{advance: func(s *renamed, name string) int { return advanceIn(s.Offsets, name) }}
	}
	type tagged struct {
		Offsets map[string]int `json:"Cursors"`
	}
	careful := func() rsm.StateMachine {
		return &cursorApp[tagged]{advance: func(s *tagged, name string) int { return advanceIn(s.Offsets, name) }}
	}
	runCursors(t, firstCursorBuild, func(_ *testing.T, c *cursorCluster) {
		c.refuses(careless, `tag a renamed field json:"Cursors"`)
		c.deploy(careful, c.verify)
		c.deploy(firstCursorBuild, c.verify)
		c.deploy(careful, c.verify)
		c.finish()
	})
}

func TestValueRetypeAField(t *testing.T) {
	type cursor struct{ Next int }
	type retyped struct{ Cursors map[string]cursor }
	careless := func() rsm.StateMachine {
		return &cursorApp[retyped]{version: 1, advance: func(s *retyped, name string) int {
			s.Cursors[name] = cursor{s.Cursors[name].Next + 1}
			return s.Cursors[name].Next
		}}
	}
	convert := func(old cursorState) retyped {
		state := retyped{Cursors: map[string]cursor{}}
		for name, next := range old.Cursors {
			state.Cursors[name] = cursor{next}
		}
		return state
	}
	careful := func() rsm.StateMachine {
		app := careless().(*cursorApp[retyped])
		app.Former = []replicated.Decoder[retyped]{replicated.FromValue(convert)}
		return app
	}
	runCursors(t, firstCursorBuild, func(t *testing.T, c *cursorCluster) {
		c.refuses(careless, "add the former type to Value.Former")
		c.deploy(careful, func() {
			// It fails while the versions differ, but must stop no node.
			_, err := c.Node(c.Leader()).Verify(c.ctx)
			require.NotErrorIs(t, err, replicated.ErrDiverged)
		})
		c.refuses(firstCursorBuild, "expected a value of type int")
		c.finish()
	})
}

// ownJSON is the first build as it would be written without a Value.
type ownJSON struct{ state cursorState }

func emptyCursors() cursorState { return cursorState{Cursors: map[string]int{}} }

func (a *ownJSON) Apply(_ uint64, name string) string {
	return fmt.Sprint(advanceIn(a.state.Cursors, name))
}

func (a *ownJSON) Snapshot() io.WriterTo {
	var snapshot bytes.Buffer
	if err := json.NewEncoder(&snapshot).Encode(a.state); err != nil {
		return rsm.FailedSnapshot(err)
	}
	return &snapshot
}

func (a *ownJSON) Restore(r io.Reader) error {
	snapshot, err := io.ReadAll(r)
	if err != nil {
		return err
	}
	a.state = emptyCursors()
	return json.Unmarshal(snapshot, &a.state)
}

func TestValueMoveFromOwnJSON(t *testing.T) {
	own := func() rsm.StateMachine { return &ownJSON{emptyCursors()} }
	runCursors(t, own, func(_ *testing.T, c *cursorCluster) {
		c.deploy(firstCursorBuild, func() {}) // the earlier build has no digest
		c.deploy(own, func() {})
		c.deploy(firstCursorBuild, func() {})
		c.finish()
	})
}

func TestValueOfAWrongTypeFailsStart(t *testing.T) {
	type unexported struct{ cursors map[string]int }
	build := func() rsm.StateMachine {
		return &cursorApp[unexported]{advance: func(s *unexported, name string) int { return advanceIn(s.cursors, name) }}
	}
	runCursors(t, firstCursorBuild, func(_ *testing.T, c *cursorCluster) {
		c.refuses(build, "cannot use the application's Value: State.cursors is unexported")
		c.finish()
	})
}

func TestValueThatFailsASnapshotKeepsTheLog(t *testing.T) {
	type state struct {
		Cursors map[string]int
		Ring    *chain
	}
	build := func() rsm.StateMachine {
		return &cursorApp[state]{advance: func(s *state, name string) int {
			switch name {
			case "close":
				s.Ring = new(chain)
				s.Ring.Next = s.Ring
			case "open":
				s.Ring.Next = nil
			}
			return advanceIn(s.Cursors, name)
		}}
	}
	runCursors(t, build, func(t *testing.T, c *cursorCluster) {
		_, err := c.Node(1).Do(c.ctx, "close")
		require.NoError(t, err)
		c.advanceAt(1)
		require.ErrorContains(t, c.Node(1).Compact(), "State.Ring.Next: the value contains itself")
		c.Crash(1)
		c.Start(1)
		c.advanceAt(1)

		_, err = c.Node(1).Do(c.ctx, "open")
		require.NoError(t, err)
		c.compactAll()
		c.finish()
	})
}
