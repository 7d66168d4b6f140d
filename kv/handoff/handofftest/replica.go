package handofftest

import (
	"cmp"
	"fmt"
	"strconv"
	"strings"
	"sync"

	"github.com/tenet-go/tenet/internal/check/protocols/bounds"
	"github.com/tenet-go/tenet/kv"
	"github.com/tenet-go/tenet/kv/shard"
	"github.com/tenet-go/tenet/tla/value"
)

// replica is a state of a shard that never changes, with what the checks read
// of it. Slices are by key, from key 1.
type replica struct {
	*shard.State
	image   string
	phase   string // "none" before Create, and after the shard is destroyed
	handoff int
	pairs   []kv.Pair
	// looks are the responses to reads, and recalls tells whether a snapshot read
	// is accepted.
	looks   []shard.Answer
	recalls []bool
	// content is nil unless the shard is serving or frozen.
	content *shard.Copy
	// view identifies all that a leader may read of the shard.
	view string
	// value and viewValue return the shard and its view in the spec.
	value, viewValue func() value.Value
}

func newReplica(s *shard.State, keys int) *replica {
	var image strings.Builder
	bounds.Must(s.Snapshot().WriteTo(&image))
	phase, handoff := s.Phase()
	r := &replica{State: s, image: image.String(), phase: phase.String(), handoff: handoff, pairs: make([]kv.Pair, keys)}
	for k := range keys {
		key := kv.Span{Key: strconv.Itoa(k + 1)}
		for _, p := range s.Keys().Get(kv.Get(key)).Results[0].Pairs {
			r.pairs[k] = p
		}
		look, _ := s.Ask(shard.Look{Get: kv.Get(key)})
		recall, _ := s.Ask(shard.Recall{Span: key, Era: s.Era() + 1})
		r.looks, r.recalls = append(r.looks, look), append(r.recalls, accepts(recall))
	}
	r.content, r.view = cmp.Or(s.Precopy(), s.Copy(handoff)), fmt.Sprint(phase, handoff, len(s.Decisions()) == 0)
	if r.content != nil {
		r.view += fmt.Sprint(r.pairs, s.Keys().Revision(), r.frozenEra())
	}
	if s.Epoch() == 0 {
		r.phase = "none"
	}
	r.value, r.viewValue = sync.OnceValue(r.mapShard), sync.OnceValue(r.mapView)
	return r
}

// frozenEra returns the era that a copy passes on.
func (r *replica) frozenEra() uint64 {
	if r.phase != "frozen" {
		return 0
	}
	return r.Era()
}

func accepts(a shard.Answer) bool { return a.Outcome != shard.Moved && a.Outcome != shard.Foreign }

// result is the effect of a command on a shard.
type result struct {
	after  *replica
	answer shard.Answer
	// sends are the messages of the response, and the shard's recovery tasks.
	sends []move
}

func resultOf(after *replica, a shard.Answer) *result {
	r := &result{after: after, answer: a}
	for _, send := range a.Sends {
		r.sends = append(r.sends, toShard(send.Shard, send.Command))
	}
	for _, e := range after.Errands() {
		r.sends = append(r.sends, toShard(e.Shard, e.Command))
	}
	return r
}

// executor applies commands to states that are restored from snapshots, so any
// data that snapshots lose is missed at once. It caches up to maxResults results.
type executor struct {
	mu      sync.Mutex
	results map[[2]string]*result
}

const maxResults = 20_000

func (e *executor) apply(r *replica, command string) *result {
	e.mu.Lock()
	defer e.mu.Unlock()
	key := [2]string{r.image, command}
	if e.results == nil || len(e.results) >= maxResults {
		e.results = map[[2]string]*result{}
	}
	if e.results[key] == nil {
		s := shard.NewState()
		bounds.Must(0, s.Restore(strings.NewReader(r.image)))
		a := bounds.Must(shard.DecodeAnswer(s.Apply(0, command)))
		after := newReplica(s, len(r.pairs))
		if after.image == r.image {
			after = r
		}
		e.results[key] = resultOf(after, a)
	}
	return e.results[key]
}
