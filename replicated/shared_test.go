package replicated_test

import (
	"context"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/replicated"
	"github.com/tenet-go/tenet/replicated/internal/proposal"
	"github.com/tenet-go/tenet/replicated/replicatedtest"
	"github.com/tenet-go/tenet/rsm"
)

// sharing makes an application an rsm.EntrySharer.
type sharing struct{}

func (sharing) ApplicationVersion() uint64   { return 1 }
func (sharing) SharedEntriesVersion() uint64 { return 1 }

// diary keeps its commands with their indexes. The result of a command is the command,
// except that "N bytes" has a result of that size.
type diary struct {
	replicated.Value[diaryState]
}

type diaryState struct {
	Commands []string
	Indexes  []uint64
}

func (d *diary) Apply(index uint64, command string) string {
	d.State.Commands = append(d.State.Commands, command)
	d.State.Indexes = append(d.State.Indexes, index)
	if size, inflates := strings.CutSuffix(command, " bytes"); inflates {
		count, _ := strconv.Atoi(size)
		return strings.Repeat("r", count)
	}
	return command
}

func (d *diary) state() diaryState { return d.State }

type sharedDiary struct {
	diary
	sharing
}

func newSharedDiary() rsm.StateMachine { return new(sharedDiary) }

// diaries is a cluster whose application is a diary.
type diaries struct {
	*replicatedtest.Cluster
	t *testing.T
}

func withDiaries(t *testing.T, config replicatedtest.Config, f func(*testing.T, diaries)) {
	t.Helper()
	replicatedtest.Run(t, config, func(t *testing.T, c *replicatedtest.Cluster) { f(t, diaries{Cluster: c, t: t}) })
}

func (d diaries) within(timeout time.Duration) context.Context {
	ctx, cancel := context.WithTimeout(d.t.Context(), timeout)
	d.t.Cleanup(cancel)
	return ctx
}

func (d diaries) follower() machine.NodeID { return d.Leader()%3 + 1 }

// read returns the state of a node, with a linearizable read.
func (d diaries) read(id machine.NodeID) (s diaryState) {
	d.t.Helper()
	require.NoError(d.t, d.Node(id).Read(d.within(time.Minute), func() {
		s = d.App(id).(interface{ state() diaryState }).state()
	}))
	return s
}

// warmUp registers a session, and lets a client learn that it may share entries. It
// returns the number of commands so far.
func (d diaries) warmUp(to replicated.Doer) int {
	d.t.Helper()
	_, err := to.Do(d.within(time.Minute), "warm-up")
	require.NoError(d.t, err)
	time.Sleep(2 * time.Second) // virtual; a client gets a heartbeat each second
	return len(d.read(d.Leader()).Commands)
}

// diaryCallers has each way to reach a cluster.
var diaryCallers = map[string]func(diaries) streamingDoer{
	"leader":   func(d diaries) streamingDoer { return d.Node(d.Leader()) },
	"follower": func(d diaries) streamingDoer { return d.Node(d.follower()) },
	"client":   func(d diaries) streamingDoer { return d.Dial() },
}

type streamingDoer interface {
	replicated.BatchDoer
	replicated.Streamer
}

func numbered(count int) (commands []string) {
	for i := range count {
		commands = append(commands, strconv.Itoa(i))
	}
	return commands
}

func distinct(indexes []uint64) int { return len(slices.Compact(slices.Clone(indexes))) }

func TestCommandsShareEntriesOnlyOnRequest(t *testing.T) {
	for name, caller := range diaryCallers {
		for entries, app := range map[int]func() rsm.StateMachine{1: newSharedDiary, 20: func() rsm.StateMachine { return new(diary) }} {
			t.Run(fmt.Sprint(name, "/", entries), func(t *testing.T) {
				withDiaries(t, replicatedtest.Config{App: app}, func(t *testing.T, d diaries) {
					to := caller(d)
					before := d.warmUp(to)
					commands := numbered(20)
					for i, r := range to.DoBatch(d.within(time.Minute), commands) {
						require.Equal(t, replicated.Result[string]{Value: commands[i]}, r)
					}

					// A replay must divide the entries too.
					restarted := d.follower()%3 + 1
					d.Stop(restarted)
					d.Start(restarted)
					s := d.read(restarted)
					require.ElementsMatch(t, commands, s.Commands[before:])
					require.Equal(t, entries, distinct(s.Indexes[before:]))
				})
			})
		}
	}
}

func TestEntriesAreSharedOnlyOnceTheVersionIsActive(t *testing.T) {
	upgraded := map[machine.NodeID]bool{}
	config := replicatedtest.Config{AppOf: func(id machine.NodeID) rsm.StateMachine {
		if upgraded[id] {
			return new(sharedDiary)
		}
		return new(diary)
	}}
	withDiaries(t, config, func(t *testing.T, d diaries) {
		entriesOfABatch := func() int {
			before := d.warmUp(d.Node(1))
			for _, r := range d.Node(1).DoBatch(d.within(time.Minute), numbered(10)) {
				require.NoError(t, r.Err)
			}
			return distinct(d.read(1).Indexes[before:])
		}
		require.Equal(t, 10, entriesOfABatch())
		for id := machine.NodeID(1); id <= 3; id++ {
			d.Stop(id)
			upgraded[id] = true
			d.Start(id)
			require.Equal(t, 10, entriesOfABatch(), "a rollback is still possible")
		}

		require.NoError(t, d.Node(2).Activate(d.within(time.Minute), 1))
		require.Equal(t, 1, entriesOfABatch())
		status, err := d.Node(1).Status()
		require.NoError(t, err)
		require.True(t, status.SharesEntries)

		// The log has a shared entry, so a restart needs no word from the member that is down.
		d.Stop(3)
		d.Stop(1)
		d.Start(1)
		require.Equal(t, 1, entriesOfABatch())

		upgraded[3] = false
		d.Start(3)
		require.ErrorIs(t, d.Node(3).Wait(d.within(time.Minute)), rsm.ErrOutdated)
		d.Crash(3)
	})
}

// misnumbered returns any version from SharedEntriesVersion.
type misnumbered struct {
	sharedQueue[firstJob]
	since uint64
}

func (m *misnumbered) SharedEntriesVersion() uint64 { return m.since }

// unversioned has forgotten ApplicationVersion.
type unversioned struct{ diary }

func (*unversioned) SharedEntriesVersion() uint64 { return 1 }

func TestAVersionThatCannotProtectSharedEntriesIsRefused(t *testing.T) {
	withBuilds(t, 1, func(t *testing.T, b *builds) {
		for _, since := range []uint64{0, 2} {
			_, err := replicated.Start(b.ctx(), &misnumbered{since: since}, b.configOf(1))
			require.ErrorContains(t, err, fmt.Sprint("SharedEntriesVersion returns ", since))
		}
		_, err := replicated.Start(b.ctx(), new(unversioned), b.configOf(1))
		require.ErrorContains(t, err, "ApplicationVersion, which is 0")

		b.start(1, &misnumbered{since: 1})
		b.submit(1, 1)
	})
}

func TestACallerLeavesASharedEntryAlone(t *testing.T) {
	withDiaries(t, replicatedtest.Config{App: newSharedDiary}, func(t *testing.T, d diaries) {
		old, caller := d.Leader(), d.follower()
		node := d.Node(caller)
		before := d.warmUp(node)
		d.Isolate(old) // the entry is lost, and the callers retry it with the next leader

		// These calls wait together, and only the first is canceled.
		impatient, cancel := context.WithCancel(t.Context())
		defer cancel()
		commands := numbered(8)
		results := make([]replicated.Result[string], len(commands))
		var calls sync.WaitGroup
		for i, command := range commands {
			ctx := t.Context()
			if i == 0 {
				ctx = impatient
			}
			calls.Go(func() { results[i].Value, results[i].Err = node.Do(ctx, command) })
		}
		synctest.Wait()
		cancel()
		calls.Wait()

		require.ErrorIs(t, results[0].Err, replicated.ErrUnknown)
		require.ErrorIs(t, results[0].Err, context.Canceled)
		for i, r := range results[1:] {
			require.Equal(t, replicated.Result[string]{Value: commands[i+1]}, r)
		}
		applied := d.read(caller).Commands[before:]
		if result, err := replicated.Await(d.within(time.Minute), results[0].Err); err == nil {
			require.Equal(t, commands[0], result)
			require.ElementsMatch(t, commands, applied)
		} else { // the scheduler has given it an entry of its own
			require.ElementsMatch(t, commands[1:], applied)
		}
		d.Rejoin(old)
	})
}

func TestLargeResultsOfASharedEntryFailOnlyTheirOwnCommand(t *testing.T) {
	proposal.ToClient.Bytes, proposal.ToNode.Bytes = 1000, 1000
	defer func() {
		proposal.ToClient.Bytes, proposal.ToNode.Bytes = replicated.MaxResult, replicated.MaxForwardedResult
	}()
	commands := []string{"1000 bytes", "1001 bytes", "999 bytes", "small"}
	check := func(t *testing.T, results []replicated.Result[string]) {
		require.Equal(t, replicated.Result[string]{Value: strings.Repeat("r", 1000)}, results[0])
		require.ErrorIs(t, results[1].Err, replicated.ErrResultTooLarge)
		require.Equal(t, replicated.Result[string]{Value: strings.Repeat("r", 999)}, results[2])
		require.Equal(t, replicated.Result[string]{Value: "small"}, results[3])
	}
	for _, name := range []string{"follower", "client"} {
		t.Run(name, func(t *testing.T) {
			withDiaries(t, replicatedtest.Config{App: newSharedDiary}, func(t *testing.T, d diaries) {
				to := diaryCallers[name](d)
				before := d.warmUp(to)
				check(t, to.DoBatch(d.within(time.Minute), commands))

				stream := to.Stream()
				check(t, d.waitFor(d.submit(stream, commands)))

				s := d.read(d.Leader())
				require.Equal(t, slices.Concat(commands, commands), s.Commands[before:])
				require.Equal(t, 1, distinct(s.Indexes[before:][:len(commands)]))
			})
		})
	}
}
