//go:build extended

package replicated_test

import (
	"cmp"
	"context"
	"fmt"
	"io"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/replicated"
	"github.com/tenet-go/tenet/replicated/replicatedtest"
	"github.com/tenet-go/tenet/rsm"
)

// afterPanic is what a panic in a callback does.
type afterPanic int

const (
	stopsTheNode afterPanic = iota
	failsTheStart
	failsTheCall
	isOnlyLogged
	continuesInTheCaller
)

// afterBlock is what a callback does that never returns.
type afterBlock int

const (
	// The node applies no commands. It reports the callback within seconds.
	holdsUpCommands afterBlock = iota
	// The node applies commands. It reports the callback after a minute.
	isReported
	// The node knows nothing about it, or has not started.
	holdsUpTheCaller
)

type callbackCase struct {
	// trap is the callback's name in the fixture. blamed is its name in messages, if that differs.
	trap, blamed string
	// prepare is trappedNode.run if it is nil.
	prepare func(*trappedNode)
	trigger func(*trappedNode) error
	panics  afterPanic
	blocks  afterBlock
}

// callbackCases backs the table in docs/reference/callbacks.md.
func callbackCases() map[string]callbackCase {
	type n = trappedNode
	return map[string]callbackCase{
		"Apply":      {trap: "Apply", trigger: (*n).do},
		"ApplyBatch": {trap: "ApplyBatch", prepare: (*n).runDatabase, trigger: (*n).do},
		"Commit":     {trap: "Commit", prepare: (*n).runDatabase, trigger: (*n).do},
		"Sync":       {trap: "Sync", prepare: (*n).runDatabase, trigger: (*n).compact, blocks: isReported},
		"Restore":    {trap: "Restore", prepare: (*n).restoreBackup, trigger: (*n).start},
		"Renumber":   {trap: "Renumber", prepare: (*n).restoreBackup, trigger: (*n).start},

		"Record":     {trap: "Record", prepare: (*n).useDatabase, trigger: (*n).start, panics: failsTheStart, blocks: holdsUpTheCaller},
		"Recognizes": {trap: "Recognizes", prepare: (*n).leaveUnnamed, trigger: (*n).start, panics: failsTheStart, blocks: holdsUpTheCaller},
		"Check":      {trap: "Check", blamed: "Config.Check", prepare: (*n).stayEmpty, trigger: (*n).start, panics: failsTheStart, blocks: holdsUpTheCaller},

		"ApplicationVersion": {
			trap: "ApplicationVersion", prepare: (*n).stayEmpty, trigger: (*n).start, panics: failsTheStart, blocks: holdsUpTheCaller,
		},
		"ApplicationName": {
			trap: "ApplicationName", prepare: (*n).leaveUnnamed, trigger: (*n).start, panics: continuesInTheCaller, blocks: holdsUpTheCaller,
		},
		"Log": {trap: "Log", prepare: (*n).stayEmpty, trigger: (*n).start, panics: continuesInTheCaller, blocks: holdsUpTheCaller},

		"Query":                {trap: "Query", trigger: (*n).query, panics: failsTheCall},
		"the codec of a query": {trap: "Decode", blamed: "Query", trigger: (*n).query, panics: failsTheCall},
		"Snapshot for the log": {trap: "Snapshot", trigger: (*n).compact, panics: failsTheCall},
		"Snapshot for a tool":  {trap: "Snapshot", trigger: (*n).fetchBackup, panics: failsTheCall},
		"WriteTo for the log":  {trap: "WriteTo", trigger: (*n).compact, panics: failsTheCall, blocks: isReported},
		"WriteTo for a tool":   {trap: "WriteTo", trigger: (*n).fetchBackup, panics: failsTheCall, blocks: isReported},
		"Close of a snapshot":  {trap: "Close", blamed: "Close of a snapshot", trigger: (*n).fetchBackup, panics: isOnlyLogged, blocks: isReported},
		"Digest":               {trap: "Digest", trigger: (*n).verify, panics: failsTheCall},
		"WriteTo of a digest":  {trap: "WriteTo", trigger: (*n).verify, panics: failsTheCall, blocks: isReported},
		"Close of a digest":    {trap: "Close", blamed: "Close of a snapshot", trigger: (*n).verify, panics: failsTheCall, blocks: isReported},

		"a span of a client":  {trap: "Start serve", blamed: "Tracer", trigger: (*n).doRemotely, panics: isOnlyLogged, blocks: isReported},
		"Extract":             {trap: "Extract", blamed: "Tracer", trigger: (*n).doRemotely, panics: isOnlyLogged, blocks: isReported},
		"the span of Apply":   {trap: "Start Apply", blamed: "Tracer", trigger: (*n).do, panics: isOnlyLogged},
		"the end of the span": {trap: "end Apply", blamed: "Tracer", trigger: (*n).do, panics: isOnlyLogged},

		"the function of Read": {trap: "Read", blamed: "function for Read", trigger: (*n).read, panics: continuesInTheCaller},
		"the function of Lead": {
			trap: "Lead", blamed: "function for Lead", trigger: (*n).lead, panics: continuesInTheCaller, blocks: isReported,
		},
		"the codec of a caller":  {trap: "Encode", trigger: (*n).query, panics: continuesInTheCaller, blocks: holdsUpTheCaller},
		"the writer of a backup": {trap: "Write", trigger: (*n).backup, panics: continuesInTheCaller, blocks: holdsUpTheCaller},
	}
}

func TestCallbacks(t *testing.T) {
	for name, c := range callbackCases() {
		c.blamed = cmp.Or(c.blamed, c.trap)
		if c.prepare == nil {
			c.prepare = (*trappedNode).run
		}
		t.Run(name+" panics", func(t *testing.T) { withTrap(t, false, c.testPanic) })
		t.Run(name+" blocks", func(t *testing.T) { withTrap(t, true, c.testBlock) })
	}
}

func (c callbackCase) testPanic(t *testing.T, n *trappedNode) {
	c.prepare(n)
	n.arm(c.trap)
	message := c.blamed + " panicked: boom"
	var p *replicated.PanicError
	switch c.panics {
	case stopsTheNode:
		_ = c.trigger(n) // Commit follows the result
		err := n.node.Wait(n.soon())
		require.ErrorAs(t, err, &p)
		assert.Equal(t, "boom", p.Value)
		assert.Contains(t, p.Stack, "."+c.trap+"(")
		assert.Equal(t, strings.HasPrefix(c.trap, "Apply"), strings.Contains(err.Error(), "Apply panicked"), "the error blames %v", err)
		assert.Contains(t, n.log.String(), "trap).pass")
		return
	case failsTheStart:
		require.ErrorAs(t, c.trigger(n), &p)
		assert.Contains(t, p.Error(), message)
		n.arm("")
		require.NoError(t, n.start(), "the directory is unlocked")
	case continuesInTheCaller:
		assert.PanicsWithValue(t, "boom", func() { _ = c.trigger(n) })
		if n.node == nil {
			n.arm("")
			require.NoError(t, n.start(), "the directory is unlocked")
		}
		assert.Zero(t, n.status().Panics)
	case failsTheCall, isOnlyLogged:
		const repeats = 3
		for range repeats {
			if c.panics == failsTheCall {
				require.ErrorContains(t, c.trigger(n), message)
			} else {
				require.NoError(t, c.trigger(n))
			}
		}
		assert.Equal(t, uint64(repeats), n.status().Panics)
		assert.Equal(t, 1, strings.Count(n.log.String(), "trap).pass"), "stacks in the log")
	}

	// No lock is left behind.
	n.arm("")
	require.NoError(t, n.do())
	require.NoError(t, n.read())
	require.NoError(t, n.compact())
	require.NoError(t, n.verify())
	assert.Empty(t, n.status().Problems())
	require.NoError(t, n.close())
}

func (c callbackCase) testBlock(t *testing.T, n *trappedNode) {
	c.prepare(n)
	n.arm(c.trap)
	returned := make(chan struct{})
	go func() {
		defer close(returned)
		_ = c.trigger(n) // its context ends meanwhile
	}()
	time.Sleep(2 * time.Second)
	synctest.Wait()
	n.arm("") // later calls pass
	release := func() {
		close(n.released)
		<-returned
		time.Sleep(time.Second) // for the goroutines that have polled the lock
	}

	if c.blocks == holdsUpTheCaller {
		time.Sleep(time.Minute)
		select {
		case <-returned:
			t.Error("the caller has not waited")
		default:
		}
		release()
		require.NoError(t, n.do())
		require.NoError(t, n.close())
		return
	}

	defer release()
	message := "the application's " + c.blamed + " has not returned for"
	if c.blocks == holdsUpCommands {
		require.Error(t, n.do())
	} else {
		require.NoError(t, n.do())
		assert.Empty(t, n.status().Problems(), "it may only be slow")
		time.Sleep(70 * time.Second)
	}
	s := n.status()
	require.Len(t, s.Blocked, 1)
	assert.Contains(t, s.Blocked[0], message)
	assert.Contains(t, s.Problems(), s.Blocked[0])
	assert.Equal(t, 1, strings.Count(n.log.String(), message), "lines in the log")

	err := n.close()
	if c.trap == "Lead" {
		require.ErrorContains(t, err, "closed before the function of Lead had returned")
		return
	}
	require.ErrorContains(t, err, message)
	if _, hasDatabase := n.app.(rsm.Persistent); !hasDatabase {
		assert.NotContains(t, err.Error(), "disk")
	}
	unlock, err := n.config.Folder.Lock()
	require.NoError(t, err, "the directory is unlocked")
	require.NoError(t, unlock())
}

func TestPanicInInject(t *testing.T) {
	withTrap(t, false, func(t *testing.T, n *trappedNode) {
		n.run()
		n.arm("Inject")
		require.NoError(t, n.do())
		assert.NotZero(t, n.status().Panics)
		require.NoError(t, n.close())
	})
}

func TestQueryThatPanicsIsNotRetried(t *testing.T) {
	app := trapped{new(trap)}
	log := new(logText)
	config := replicatedtest.Config{
		App:    func() rsm.StateMachine { return app },
		Change: func(c *replicated.Config) { c.Logger = log.logger() },
	}
	replicatedtest.Run(t, config, func(t *testing.T, c *replicatedtest.Cluster) {
		client := c.Dial()
		app.arm("Query")
		_, err := app.queries().Query(t.Context(), client, "question")
		require.ErrorIs(t, err, replicated.ErrQueryPanicked)

		var panics uint64
		for _, m := range c.Node(1).Members() {
			s, err := c.Node(m.ID).Status()
			require.NoError(t, err)
			panics += s.Panics
		}
		assert.Equal(t, uint64(1), panics)

		app.arm("")
		result, err := app.queries().Query(t.Context(), client, "question")
		require.NoError(t, err)
		assert.Equal(t, "question", result)
	})
}

// A snapshot that no caller has asked for is retried, like one that returns an error.
func TestPanicInAPeriodicSnapshot(t *testing.T) {
	withTrap(t, false, func(t *testing.T, n *trappedNode) {
		n.config.SnapshotBytes = 100
		n.arm("Snapshot")
		n.run()
		for range 10 {
			require.NoError(t, n.do())
		}
		synctest.Wait()
		assert.Contains(t, fmt.Sprint(n.status().Problems()), "Snapshot panicked: boom")

		n.arm("")
		time.Sleep(time.Minute)
		assert.NotZero(t, n.status().Snapshot)
		assert.Empty(t, n.status().Problems())
		require.NoError(t, n.close())
	})
}

func TestAStalledDiskIsNotBlamedOnTheApplication(t *testing.T) {
	withTrap(t, true, func(t *testing.T, n *trappedNode) {
		n.run()
		stalled := n.disk.Stall("*")
		compacted := make(chan error)
		go func() { compacted <- n.compact() }()
		<-stalled
		time.Sleep(70 * time.Second)
		assert.NotContains(t, fmt.Sprint(n.status().Problems()), "application")

		err := n.close()
		require.ErrorContains(t, err, "because the disk is stalled")
		assert.NotContains(t, err.Error(), "application")
		n.disk.Resume()
		require.Error(t, <-compacted)
	})
}

func TestTheReceiverOfABackupIsNotBlamedOnTheApplication(t *testing.T) {
	withTrap(t, true, func(t *testing.T, n *trappedNode) {
		n.run()
		n.arm("Write")
		written := make(chan error)
		go func() { written <- n.backup() }()
		time.Sleep(70 * time.Second)
		blocked := n.status().Blocked
		require.Len(t, blocked, 1)
		assert.Contains(t, blocked[0], "a write of a snapshot has not returned")

		close(n.released)
		require.NoError(t, <-written)
		require.NoError(t, n.close())
	})
}

// busy is an application whose calls take long, but make progress.
type busy struct{ trapped }

func (a busy) Snapshot() io.WriterTo { return a }

func (busy) WriteTo(w io.Writer) (int64, error) {
	const size = 200
	for range size {
		time.Sleep(time.Second)
		if _, err := w.Write([]byte{0}); err != nil {
			return 0, err
		}
	}
	return size, nil
}

func TestCallsThatMakeProgressAreNotReported(t *testing.T) {
	withTrap(t, true, func(t *testing.T, n *trappedNode) {
		n.app = busy{trapped{n.trap}}
		n.run()
		ctx, cancel := context.WithCancel(t.Context())
		ended := make(chan error)
		go func() { ended <- n.compact() }()
		synctest.Wait()
		// Some read is running at all times, but none for long.
		for _, duration := range []time.Duration{7 * time.Second, 11 * time.Second} {
			go func() {
				var err error
				for err == nil && ctx.Err() == nil {
					err = n.node.Read(t.Context(), func() { time.Sleep(duration) })
				}
				ended <- err
			}()
		}
		for range 150 {
			time.Sleep(time.Second)
			require.Empty(t, n.status().Problems())
		}
		cancel()
		for range 3 {
			require.NoError(t, <-ended)
		}
		require.NoError(t, n.close())
	})
}
