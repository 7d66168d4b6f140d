package message

import (
	"slices"

	"github.com/tenet-go/tenet/replicated/internal/proposal"
)

// Bound returns r without results that exceed a limit. It does not change r.Outcomes.
func (r ResponseBatch) Bound(limit proposal.ResultLimit) ResponseBatch {
	if !slices.ContainsFunc(r.Outcomes, limit.Exceeds) {
		return r
	}
	r.Outcomes = slices.Clone(r.Outcomes)
	for i, o := range r.Outcomes {
		r.Outcomes[i] = limit.Bound(o)
	}
	return r
}
