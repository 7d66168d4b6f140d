package replicated_test

import (
	"encoding/json"
	"errors"
	"strings"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/replicated"
	"github.com/tenet-go/tenet/rsm"
)

// The result of a job in two builds.
type (
	jobReceipt struct {
		Jobs   int
		Queues []string
	}
	reorderedReceipt struct {
		Queues []string
		Jobs   int
	}
)

var (
	errBusy   = errors.New("busy")
	errClosed = errors.New("closed")
)

// answer is how a build computes the result of its nth job.
type answer func(command string, n int) string

// answeringQueue is a queue whose builds differ in their results.
type answeringQueue struct {
	jobQueue[firstJob]
	answer answer
}

func (q *answeringQueue) Apply(_ uint64, command string) string {
	q.jobs++
	return q.answer(command, q.jobs)
}

// storedAnsweringQueue is an answeringQueue with a database.
type storedAnsweringQueue struct {
	*storedQueue[firstJob]
	answer answer
}

func (q storedAnsweringQueue) ApplyBatch(batch []rsm.Call) error {
	for i := range batch {
		q.jobs++
		batch[i].Result = q.answer(batch[i].Command, q.jobs)
	}
	return nil
}

func typedAnswer[R any](codec replicated.Codec[R], f func(n int) (R, error)) answer {
	typed := replicated.Typed[firstJob, R]{Results: codec, Errors: []error{errBusy, errClosed}}
	return func(command string, n int) string {
		return typed.Apply(command, func(firstJob) (R, error) { return f(n) })
	}
}

func inOrder(n int) (jobReceipt, error) { return jobReceipt{Jobs: n, Queues: []string{"a", "b"}}, nil }

func reordered(n int) (reorderedReceipt, error) {
	return reorderedReceipt{Jobs: n, Queues: []string{"a", "b"}}, nil
}

func rejecting(err error) answer {
	return typedAnswer(nil, func(int) (jobReceipt, error) { return jobReceipt{}, err })
}

// encodedAs is a build whose package json writes this text for each result.
func encodedAs(text string) answer {
	return typedAnswer(nil, func(int) (json.RawMessage, error) { return json.RawMessage(text), nil })
}

// untyped returns another answer without its first byte, as an application without Typed might.
func untyped(a answer) answer {
	return func(command string, n int) string { return a(command, n)[1:] }
}

// ownCodec is a codec of the application that happens to write JSON.
type ownCodec[T any] struct{}

func (ownCodec[T]) Encode(value T) (string, error) {
	b, err := json.Marshal(value)
	return string(b), err
}

func (ownCodec[T]) Decode(s string) (value T, err error) {
	err = json.Unmarshal([]byte(s), &value)
	return value, err
}

// faultyQueue counts one job twice, so its state and all later results are wrong.
type faultyQueue struct {
	jobQueue[firstJob]
	twice int
}

func (q *faultyQueue) Apply(index uint64, command string) string {
	if q.jobs+1 == q.twice {
		q.jobs++
	}
	return q.jobQueue.Apply(index, command)
}

func correctQueue() jobCounter { return new(jobQueue[firstJob]) }

func (b *builds) restart(id machine.NodeID, app jobCounter) {
	b.t.Helper()
	b.stop(id)
	b.start(id, app)
}

// offer is submit for builds that may reject the jobs.
func (b *builds) offer(at machine.NodeID, jobs int) {
	b.t.Helper()
	for range jobs {
		_, err := b.nodes[at].Do(b.ctx(), `{"Name":"mail"}`)
		require.NoError(b.t, err)
	}
}

// loseHashes removes the hashes beside a stopped node's snapshot, as if they were too old.
func (b *builds) loseHashes(id machine.NodeID) {
	b.t.Helper()
	dir, err := b.disks[id].Folder().Sub("blobs-1")
	require.NoError(b.t, err)
	names, err := dir.Names()
	require.NoError(b.t, err)
	for _, name := range names {
		if strings.HasSuffix(name, ".note") {
			require.NoError(b.t, dir.Remove(name))
		}
	}
}

// diverges waits until a majority has stopped a node.
func (b *builds) diverges(id machine.NodeID) *replicated.DivergedError {
	b.t.Helper()
	err := b.nodes[id].Wait(b.ctx())
	require.ErrorIs(b.t, err, replicated.ErrDiverged, "node %d", id)
	var diverged *replicated.DivergedError
	require.ErrorAs(b.t, err, &diverged)
	return diverged
}

// allAgree checks that each node has all jobs, and no problem after some comparisons.
func (b *builds) allAgree(jobs int) {
	b.t.Helper()
	time.Sleep(10 * time.Second) // virtual
	for id := range b.nodes {
		require.Empty(b.t, b.serves(id, jobs).Problems(), "node %d", id)
	}
}

// endsWell is the end of each story: all nodes agree, also after one has restarted and
// another has joined.
func (b *builds) endsWell(jobs int, restarted machine.NodeID, app func() jobCounter) {
	b.t.Helper()
	b.allAgree(jobs)
	b.restart(restarted, app())
	b.add(9, replicated.Member{}, app())
	b.offer(restarted, 1)
	b.allAgree(jobs + 1)
}
