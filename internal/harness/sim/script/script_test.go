//go:build extended

package script

import (
	"fmt"
	"hash/crc32"
	"io"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/internal/check/feedback"
	"github.com/tenet-go/tenet/internal/harness/services/ledger"
	"github.com/tenet-go/tenet/internal/harness/sim"
	"github.com/tenet-go/tenet/internal/sample"
	"github.com/tenet-go/tenet/internal/sched"
	"github.com/tenet-go/tenet/rsm"
)

type checksum uint32

func (c *checksum) Apply(_ uint64, command string) string {
	*c = checksum(crc32.Update(uint32(*c), crc32.IEEETable, []byte(command)))
	return fmt.Sprint(*c)
}

func (c *checksum) Snapshot() io.WriterTo { return strings.NewReader(fmt.Sprint(*c)) }

func (c *checksum) Restore(r io.Reader) error {
	_, err := fmt.Fscan(r, c)
	return err
}

func newRunner() *Runner {
	return &Runner{App: ledger.App{
		New:     func() rsm.StateMachine { return new(checksum) },
		Command: func(r *rand.Rand) string { return fmt.Sprint(r.IntN(1000)) },
	}}
}

func pass(t *testing.T, s script) *sim.Result {
	t.Helper()
	r := newRunner().newRun(s)
	result := r.system().Run(r.plan(), nil)
	require.Nil(t, result.Violation, "input %x\n%s", s.encode(), strings.Join(r.story, "\n"))
	return result
}

func randomScript(seed uint64) script {
	r, input := rand.New(rand.NewPCG(seed, 0)), make([]byte, 100)
	for i := range input {
		input[i] = byte(r.Uint32())
	}
	return decode(input)
}

func TestRandomInputsPassAndRepeat(t *testing.T) {
	runs := uint64(3)
	if sample.Full() {
		runs = 300
	}
	for i := range runs {
		s := randomScript(sample.Seed(t) + i)
		require.Equal(t, pass(t, s).Trace, pass(t, decode(s.encode())).Trace)
	}
}

func TestRemovingAByteChangesOnlyNearbySteps(t *testing.T) {
	for _, input := range Seeds() {
		for i := headerBytes; i < len(input); i++ {
			a, b := decode(input).steps, decode(slices.Delete(slices.Clone(input), i, i+1)).steps
			for len(b) > 0 && a[0] == b[0] {
				a, b = a[1:], b[1:]
			}
			rest := b[min(len(b), 1):]
			require.Equal(t, a[len(a)-len(rest):], rest)
		}
	}
}

func TestAByteOfContentChangesOneField(t *testing.T) {
	a, b := content{1, 2, 3, 4}.rand(), content{1, 9, 3, 4}.rand()
	for _, same := range []bool{true, false, true} {
		require.Equal(t, same, a.Uint64() == b.Uint64())
	}
}

func TestSeedsHaveEachAction(t *testing.T) {
	seen := map[action]bool{}
	for _, s := range slices.Concat(stories...) {
		seen[s.action] = true
	}
	require.Len(t, seen, int(actions))
}

func TestStepsReachTheirGoals(t *testing.T) {
	const elected = "replicated: a node becomes the leader"
	for log := range byte(2) {
		header := [headerBytes]byte{1: log}
		calm := pass(t, script{header, []step{{action: command}}})
		for s, mark := range map[step]sched.Mark{
			{action: snapshot}:                   "application: a snapshot is taken",
			{action: catchUp, target: follower}:  "application: a snapshot replaces a running state",
			{action: isolate}:                    elected,
			{action: crashBeforeSync}:            elected,
			{action: blackout}:                   elected,
			{action: transfer, target: follower}: elected,
		} {
			result := pass(t, script{header, []step{{action: command}, {action: read, target: follower}, s}})
			require.Greater(t, result.Reached[mark], calm.Reached[mark], "log %d, step %+v", log, s)
		}
	}
}

func TestAFaultIsANewStateAndALongerRunIsNot(t *testing.T) {
	reported := func(steps ...step) feedback.Run {
		r := newRunner().newRun(script{steps: append([]step{{action: wait}}, steps...)})
		require.Nil(t, r.system().Run(r.plan(), nil).Violation)
		return r.feedback
	}
	require.Equal(t, reported(), reported(step{action: read}, step{action: wait}))
	require.NotEqual(t, reported(), reported(step{action: isolate}))
}

func BenchmarkSeeds(b *testing.B) {
	runner, seeds := newRunner(), Seeds()
	for i := 0; b.Loop(); i++ {
		require.Nil(b, runner.Run(seeds[i%len(seeds)]))
	}
}
