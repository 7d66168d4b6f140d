package replicated_test

import (
	"errors"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/replicated"
)

// A result with an invalid byte, and a character U+FFFD that was there before. Release 6
// has only exact hashes, like an application without Typed.
var (
	release6WithGo126 = untyped(encodedAs(`"` + "\ufffd" + ` \ufffd"`))
	withGo127         = encodedAs("\"\ufffd \ufffd\"")
)

// The databases keep the hashes of release 6, and a node that joins computes its own.
func TestANewNodeIsComparedWithTheStoredHashesOfGo126(t *testing.T) {
	for name, test := range map[string]struct {
		joining  answer
		diverges bool
	}{
		"another spelling": {joining: withGo127},
		"another result":   {joining: encodedAs(`{"A":1}`), diverges: true},
	} {
		t.Run(name, func(t *testing.T) {
			withBuilds(t, 3, func(t *testing.T, b *builds) {
				tables := map[machine.NodeID]*jobTable{}
				for id := range b.founded {
					tables[id] = &jobTable{records: map[uint32]string{}}
					b.start(id, storedAnsweringQueue{openQueue[firstJob](tables[id]), release6WithGo126})
				}
				b.offer(1, 5)
				b.allAgree(5)
				b.stopAll()
				for id, table := range tables {
					b.start(id, storedAnsweringQueue{openQueue[firstJob](table), withGo127})
				}

				empty := &jobTable{records: map[uint32]string{}}
				b.add(4, replicated.Member{Kind: replicated.Learner}, storedAnsweringQueue{openQueue[firstJob](empty), test.joining})
				if test.diverges {
					require.NotZero(t, b.diverges(4).Index)
					return
				}
				b.allAgree(5)
			})
		})
	}
}

// A build that has become stricter rejects a job whose result was a number.
var (
	acceptingJobs = encodedAs("1")
	rejectingJobs = rejecting(errors.New(`json: unknown field "Name"`))
)

func TestRunningNodesCompareAResultWithTwoSpellings(t *testing.T) {
	withBuilds(t, 3, func(t *testing.T, b *builds) {
		b.start(1, &answeringQueue{answer: acceptingJobs})
		b.start(2, &answeringQueue{answer: acceptingJobs})
		b.start(3, &answeringQueue{answer: rejectingJobs})
		b.offer(1, 1)
		require.NotZero(t, b.diverges(3).Index)
	})
}

// The recorded hashes are exact ones, like those of release 6, but this release has written
// them. Package released has the replay of those that release 6 has really written.
func TestAReplayComparesAResultWithTwoSpellings(t *testing.T) {
	for name, test := range map[string]struct{ first, replayed answer }{
		"a rejection":  {acceptingJobs, rejectingJobs},
		"a bad string": {encodedAs(`"name"`), withGo127},
	} {
		t.Run(name, func(t *testing.T) {
			withBuilds(t, 3, func(t *testing.T, b *builds) {
				b.startAllAnswering(test.first)
				b.offer(1, 2)
				b.allAgree(2)
				b.stopAll()

				b.startAllAnswering(test.replayed)
				b.noneServes()
				require.Contains(t, b.log.String(), replicated.ErrReplayDiffers.Error())
			})
		})
	}
}
