package replicated_test

import (
	"fmt"
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/replicated"
	"github.com/tenet-go/tenet/rsm"
)

// sharedQueue is a jobQueue whose commands share entries.
type sharedQueue[C any] struct {
	jobQueue[C]
	sharing
}

// batchedQueue is a sharedQueue that is an rsm.Batcher.
type batchedQueue[C any] struct{ sharedQueue[C] }

func (q *batchedQueue[C]) ApplyBatch(batch []rsm.Call) error {
	for i, c := range batch {
		batch[i].Result = q.Apply(c.Index, c.Command)
	}
	return nil
}

// sharedBuilds returns builds of the queue for commands of type C, with and without batches.
func sharedBuilds[C any]() map[string]func() jobCounter {
	return map[string]func() jobCounter{
		"Apply":      func() jobCounter { return new(sharedQueue[C]) },
		"ApplyBatch": func() jobCounter { return new(batchedQueue[C]) },
	}
}

func (b *builds) startAll(build func() jobCounter) {
	b.t.Helper()
	for _, id := range b.founded.IDs() {
		b.start(id, build())
	}
}

// Only a build for firstJob can decode a tracedJob.
const (
	plainJob  = `{"Name":"mail"}`
	tracedJob = `{"Name":"mail","Trace":7}`
)

// share applies commands in one entry, after one plain job. It returns their errors.
func (b *builds) share(commands ...string) (errs []error) {
	b.t.Helper()
	n := b.nodes[b.leader()]
	_, err := n.Do(b.ctx(), plainJob)
	require.NoError(b.t, err)
	before, err := n.Status()
	require.NoError(b.t, err)

	for _, r := range n.DoBatch(b.ctx(), commands) {
		require.NoError(b.t, r.Err)
		_, err := replicated.Typed[firstJob, int]{}.Decode(r.Value)
		errs = append(errs, err)
	}
	synctest.Wait()
	after, err := n.Status()
	require.NoError(b.t, err)
	require.Equal(b.t, before.Last+1, after.Last, "the commands share one entry")
	return errs
}

// sharedIndex follows the no-op, the version, the registration and one job.
const sharedIndex = 5

func TestUndecodableCommandsOfASharedEntryStaySkipped(t *testing.T) {
	for name, strict := range sharedBuilds[jobWithoutTrace]() {
		t.Run(name, func(t *testing.T) {
			withBuilds(t, 3, func(t *testing.T, b *builds) {
				b.startAll(strict)
				errs := b.share(plainJob, tracedJob, plainJob, tracedJob, plainJob)
				for i, err := range errs {
					if i%2 == 1 {
						require.ErrorIs(t, err, replicated.ErrUndecodable)
					} else {
						require.NoError(t, err)
					}
				}
				b.allServe(4)

				// A build that can decode them must not execute them, even on a new node.
				lenient := sharedBuilds[firstJob]()[name]
				b.stopAll()
				b.startAll(lenient)
				b.start(4, lenient())
				learner := replicated.Member{ID: 4, Kind: replicated.Learner, Address: buildsAddress(4)}
				require.NoError(t, b.nodes[1].Add(b.ctx(), learner))
				b.allServe(4)
			})
		})
	}
}

func TestOneExecutedCommandOfASharedEntryMustStayDecodable(t *testing.T) {
	for name, commands := range map[string][]string{
		"among executed ones":   {plainJob, tracedJob, plainJob},
		"beside an undecodable": {plainJob, `"garbage"`, tracedJob, plainJob},
	} {
		for _, record := range []string{"its own", "the leader's"} {
			t.Run(name+"/"+record, func(t *testing.T) {
				withBuilds(t, 3, func(t *testing.T, b *builds) {
					b.startAll(sharedBuilds[firstJob]()["Apply"])
					b.share(commands...)
					id := b.leader()%3 + 1
					b.stop(id)
					if record != "its own" {
						b.forget(id)
					}

					b.start(id, new(sharedQueue[jobWithoutTrace]))
					refusal := b.refuses(id)
					require.EqualValues(t, sharedIndex, refusal.Index)

					b.stop(id)
					b.start(id, new(sharedQueue[firstJob]))
					b.allServe(4)
				})
			})
		}
	}
}

// lapsingQueue misbehaves on one job.
type lapsingQueue struct {
	sharedQueue[firstJob]
	job    int
	panics bool
}

func (q *lapsingQueue) Apply(index uint64, command string) string {
	result := q.sharedQueue.Apply(index, command)
	if q.jobs != q.job {
		return result
	}
	if q.panics {
		panic("a bug")
	}
	return result + "0"
}

func TestOneDifferingResultOfASharedEntryIsFound(t *testing.T) {
	commands := slices.Repeat([]string{plainJob}, 20)
	t.Run("in a replay", func(t *testing.T) {
		withBuilds(t, 1, func(t *testing.T, b *builds) {
			b.start(1, new(sharedQueue[firstJob]))
			b.share(commands...)
			b.stop(1)
			b.start(1, &lapsingQueue{job: 10})
			require.ErrorContains(t, b.stopsInReplay(1), fmt.Sprintf("log index %d ", sharedIndex))
		})
	})
	t.Run("between nodes", func(t *testing.T) {
		withBuilds(t, 3, func(t *testing.T, b *builds) {
			b.startAll(sharedBuilds[firstJob]()["Apply"])
			id := b.leader()%3 + 1
			b.stop(id)
			b.start(id, &lapsingQueue{job: 10})
			time.Sleep(5 * time.Second) // virtual
			b.share(commands...)
			var diverged *replicated.DivergedError
			require.ErrorAs(t, b.nodes[id].Wait(b.ctx()), &diverged)
			require.EqualValues(t, sharedIndex, diverged.Index)
		})
	})
}

// skipping follows the manual after a panic.
type skipping struct {
	sharedQueue[firstJob]
	index   uint64
	command string
}

func (s *skipping) Apply(index uint64, command string) string {
	if index == s.index && command == s.command {
		return "skipped"
	}
	return s.sharedQueue.Apply(index, command)
}

func TestAPanicNamesOneCommandOfASharedEntry(t *testing.T) {
	withBuilds(t, 1, func(t *testing.T, b *builds) {
		const id = machine.NodeID(1)
		n := b.start(id, &lapsingQueue{job: 3, panics: true})
		b.submit(id, 1)
		for _, r := range n.DoBatch(b.ctx(), []string{plainJob, tracedJob, plainJob}) {
			require.ErrorIs(t, r.Err, replicated.ErrUnknown)
		}
		var p *replicated.PanicError
		require.ErrorAs(t, n.Wait(b.ctx()), &p)
		require.ErrorContains(t, p, "on part 2 of the shared entry at log index 5")
		b.stop(id)

		log, err := replicated.ReadLog(b.configOf(id), replicated.LogRange{From: p.Index, To: p.Index})
		require.NoError(t, err)
		require.Len(t, log.Entries, 3)
		culprit := log.Entries[p.Part-1]
		require.Equal(t, p.Part, culprit.Part)
		require.JSONEq(t, tracedJob, string(culprit.Data))

		b.start(id, &skipping{index: p.Index, command: string(culprit.Data)})
		b.allServe(3)
	})
}
