package replicated_test

import (
	"encoding/json"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/replicated"
	"github.com/tenet-go/tenet/rsm"
)

type envelope struct{ Inner string }

func wrap(command string) string {
	text, _ := json.Marshal(envelope{command}) // it has only a string
	return string(text)
}

// unwrap returns a copy of the inner command.
func unwrap(command string) string {
	var e envelope
	_ = json.Unmarshal([]byte(command), &e) // the inner command is then empty
	return e.Inner
}

type envelopeQueue[C any] struct{ jobQueue[C] }

func (q *envelopeQueue[C]) Apply(index uint64, command string) string {
	return q.jobQueue.Apply(index, unwrap(command))
}

type envelopeBatcher[C any] struct{ envelopeQueue[C] }

func (q *envelopeBatcher[C]) ApplyBatch(batch []rsm.Call) error {
	for i := range batch {
		batch[i].Result = q.Apply(batch[i].Index, batch[i].Command)
	}
	return nil
}

// offerWrapped sends two jobs, and twice one that only a build for firstJob can decode.
func (b *builds) offerWrapped() {
	b.t.Helper()
	for _, command := range []string{tracedJob, plainJob, tracedJob, plainJob} {
		result, err := b.nodes[1].Do(b.ctx(), wrap(command))
		require.NoError(b.t, err)
		_, err = replicated.Typed[firstJob, int]{}.Decode(result)
		require.Equal(b.t, command == tracedJob, err != nil, err)
	}
	time.Sleep(10 * time.Second) // virtual: the record of results is written
}

func TestARefusedCommandInAnEnvelopeHasNoEffectInALaterBuild(t *testing.T) {
	strictQueue := func() jobCounter { return new(envelopeQueue[jobWithoutTrace]) }
	laterQueue := func() jobCounter { return new(envelopeQueue[firstJob]) }
	for name, c := range map[string]struct {
		start         func(*builds, func() jobCounter)
		strict, later func() jobCounter
	}{
		"Apply":                   {(*builds).startAll, strictQueue, laterQueue},
		"before the finalization": {(*builds).upgradeAll, strictQueue, laterQueue},
		"ApplyBatch": {
			(*builds).startAll,
			func() jobCounter { return new(envelopeBatcher[jobWithoutTrace]) },
			func() jobCounter { return new(envelopeBatcher[firstJob]) },
		},
	} {
		t.Run(name, func(t *testing.T) {
			withBuilds(t, 3, func(_ *testing.T, b *builds) {
				c.start(b, c.strict)
				b.stop(3) // so that it has only the leader's record
				b.offerWrapped()

				b.start(3, c.later())
				b.allAgree(2)
				for id := range machine.NodeID(2) {
					b.restart(id+1, c.later())
					b.allAgree(2)
				}
				b.add(4, replicated.Member{}, c.later())
				b.allAgree(2)
			})
		})
	}
}

// Only the call of Apply can be undone, and only a final node knows what to leave out.
func TestABatcherStopsRatherThanExecuteARefusedCommand(t *testing.T) {
	withBuilds(t, 1, func(t *testing.T, b *builds) {
		strict := func() jobCounter { return new(envelopeBatcher[jobWithoutTrace]) }
		b.upgradeAll(strict)
		b.offerWrapped()
		b.restart(1, new(envelopeBatcher[firstJob]))
		err := b.nodes[1].Wait(b.ctx())
		require.ErrorIs(t, err, replicated.ErrReplayDiffers)
		require.ErrorContains(t, err, `start the earlier build of the application, and run "tenet node compact"`)

		b.restart(1, strict())
		b.serves(1, 2)
		require.NoError(t, b.nodes[1].Compact())
		time.Sleep(time.Minute)
		b.restart(1, new(envelopeBatcher[firstJob]))
		b.allAgree(2)
	})
}

// These answers follow an effect, since answeringQueue counts each command.
func TestAnEffectBesideAQuestionMarkIsReplayed(t *testing.T) {
	ownResult := func(string, int) string { return "?" }
	outsideTyped := func(string, int) string { return typedAnswer(nil, inOrder)("garbage", 0) }
	usersText := func(string, int) string { return "?%tenet-undecodable%a stored value" }
	for name, c := range map[string]struct {
		start  func(*builds, func() jobCounter)
		answer answer
	}{
		"without Typed":                          {(*builds).startAll, ownResult},
		"without Typed, before the finalization": {(*builds).upgradeAll, ownResult},
		"a text like a complaint":                {(*builds).startAll, usersText},
		"outside Typed, before the finalization": {(*builds).upgradeAll, outsideTyped},
	} {
		t.Run(name, func(t *testing.T) {
			withBuilds(t, 3, func(_ *testing.T, b *builds) {
				build := func() jobCounter { return &answeringQueue{answer: c.answer} }
				c.start(b, build)
				b.stop(3)
				b.offer(1, 3)
				b.start(3, build())
				b.endsWell(3, 2, build)
			})
		})
	}
}

// askedQueue has one command beside those of Typed.
type askedQueue struct{ jobQueue[firstJob] }

func (q *askedQueue) Apply(index uint64, command string) string {
	if command == "ask" {
		q.jobs++
		return "?"
	}
	return q.jobQueue.Apply(index, command)
}

func TestAnOwnQuestionMarkAfterARefusedCommandIsReplayed(t *testing.T) {
	withBuilds(t, 1, func(t *testing.T, b *builds) {
		b.upgradeAll(func() jobCounter { return new(askedQueue) })
		b.submitGarbage(1)
		_, err := b.nodes[1].Do(b.ctx(), "ask")
		require.NoError(t, err)
		b.restart(1, new(askedQueue))
		b.allServe(1)
	})
}
