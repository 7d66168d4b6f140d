package replay

import (
	"slices"

	"github.com/tenet-go/tenet/internal/typedresult"
	"github.com/tenet-go/tenet/replicated/internal/resulthash"
	"github.com/tenet-go/tenet/replicated/internal/shared"
)

// result is what the application has just returned for an entry.
type result struct {
	index uint64
	// text is the result as replicas compare it.
	text string
	// complaint is the zero value if all commands were decoded.
	complaint shared.Complaint
	// run is nil unless the entry is a shared one.
	run *shared.Run
	resulthash.Pair
}

// matches reports whether a recorded hash is one of this result.
func (r result) matches(hash uint64) bool {
	if hash == r.Exact || hash == r.Loose {
		return true
	}
	// The record may be from before the upgrade was final, or from after that.
	return r.hasSkipped() && resulthash.CertainSkip(hash) == resulthash.CertainSkip(r.Exact)
}

// hasSkipped reports whether a command could not be decoded.
func (r result) hasSkipped() bool { return r.complaint.Positions != 0 }

// isDecoded reports whether Typed may have decoded one of the commands.
func (r result) isDecoded() bool {
	if r.run == nil {
		return typedresult.IsDecoded(r.text)
	}
	return slices.ContainsFunc(r.run.Results, typedresult.IsDecoded)
}

// revives reports whether a command has taken effect that was skipped at first. first is
// the recorded hash, and differs from this result's.
func (r result) revives(first uint64) bool {
	if r.run == nil {
		return isSkip(r.index, first)
	}
	return resulthash.SkipsOf(first)&^resulthash.SkipsOf(r.Exact) != 0
}
