package replicated_test

import (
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

func TestAReplayAcceptsTheSpellingOfGo126(t *testing.T) {
	withBuilds(t, 3, func(_ *testing.T, b *builds) {
		for id := range b.founded {
			b.start(id, &answeringQueue{answer: release6WithGo126})
		}
		b.offer(1, 5)
		b.allAgree(5)
		b.stopAll()

		b.config.StrictReplay = true
		for id := range b.founded {
			b.start(id, &answeringQueue{answer: withGo127})
		}
		b.allServe(5)
		b.allAgree(5)
	})
}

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
