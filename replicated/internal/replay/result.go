package replay

import (
	"github.com/tenet-go/tenet/internal/typedresult"
	"github.com/tenet-go/tenet/internal/undecoded"
	"github.com/tenet-go/tenet/replicated/internal/resulthash"
	"github.com/tenet-go/tenet/replicated/internal/shared"
)

// result is what the application has just returned for an entry.
type result struct {
	index uint64
	text  string
	// run is nil unless the entry is a shared one.
	run *shared.Run
	resulthash.Pair
}

// matches reports whether a recorded hash is one of this result.
func (r result) matches(hash uint64) bool {
	if hash == r.Exact || hash == r.Loose {
		return true
	}
	// This build may return the same bytes in another way than from Typed.
	return resulthash.IsLoose(hash) && hash == r.asTyped()
}

// asTyped returns the loose hash that the result would have as one of Typed.
func (r result) asTyped() uint64 {
	if r.run == nil {
		return resulthash.Loose(r.index, r.Exact, r.text)
	}
	var hasher resulthash.Hasher
	return hasher.LooseRun(r.index, r.Exact, r.run.Results, typedresult.HasVariants)
}

// hasSkipped reports whether a command could not be decoded. mark precedes the call of
// the application.
func (r result) hasSkipped(mark undecoded.Mark) bool {
	if r.run == nil {
		return mark.Failed(r.text)
	}
	return resulthash.SkipsOf(r.Exact) != 0 && mark.Failed(undecoded.Result)
}

// revives reports whether a command has taken effect that was skipped at first. first is
// the recorded hash, and differs from this result's.
func (r result) revives(first uint64) bool {
	if r.run == nil {
		return isSkip(r.index, first)
	}
	return resulthash.SkipsOf(first)&^resulthash.SkipsOf(r.Exact) != 0
}
