package shard

import (
	"slices"

	"github.com/tenet-go/tenet/internal/wire"
)

// Batch executes several Deliver commands in one log entry, exactly as if each had
// its own. Its response has the Sends of all, and is Done even if one is Malformed.
// Release 2 does not have it.
type Batch struct{ Commands []Deliver }

// maxBatch is the most commands that Batched puts in one Batch.
const maxBatch = 1024

// Batched returns the requests with each run of Deliver commands for one shard
// joined in a Batch. It sorts its argument by shard.
func Batched(requests []Request) (joined []Request) {
	slices.SortStableFunc(requests, func(a, b Request) int { return a.Shard - b.Shard })
	for len(requests) > 0 {
		first := requests[0]
		var b Batch
		for _, r := range requests[:min(len(requests), maxBatch)] {
			c, delivers := r.Command.(Deliver)
			if !delivers || r.Shard != first.Shard {
				break
			}
			b.Commands = append(b.Commands, c)
		}
		if len(b.Commands) > 1 {
			first.Command = b
		}
		joined, requests = append(joined, first), requests[max(len(b.Commands), 1):]
	}
	return joined
}

// AppendTo implements Command.
func (b Batch) AppendTo(out []byte) []byte { return wire.AppendList(append(out, tagBatch), b.Commands) }

func readBatch(r *wire.Reader) (b Batch) {
	n := r.CountOf("number of commands", 4)
	b.Commands = slices.Grow(b.Commands, min(n, maxBatch))
	for range n {
		if tag := r.Byte("kind of command"); tag != tagDeliver {
			r.Fail("a batch has a command of kind %d, expected %d", tag, tagDeliver)
			break
		}
		b.Commands = append(b.Commands, readDeliver(r))
	}
	return b
}
