package message

import (
	"math"
	"slices"

	"github.com/tenet-go/tenet/internal/wire"
	"github.com/tenet-go/tenet/replicated/internal/proposal"
	"github.com/tenet-go/tenet/rsm"
)

// HeadSize is enough of a Response for DecodeOversized.
const HeadSize = 64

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

// DecodeOversized takes the head of a message that is too long to be read. Nodes of
// release 6 and earlier send those. If it is a Response with a result, DecodeOversized
// returns what a later node would have sent.
func DecodeOversized(head []byte) (_ Response, ok bool) {
	r := wire.NewReader(head)
	if r.Byte("the kind of message") != tagResponse {
		return Response{}, false
	}
	id := readID(r)
	kind := rsm.Kind(r.Byte("the outcome"))
	r.Uvarint("the session")
	r.Uvarint("the command")
	r.Bool("whether it was applied before")
	size := r.Uvarint("the size of the result") // 0 after an error
	if id == 0 || kind != rsm.Applied || size <= uint64(proposal.ToClient.Bytes) {
		return Response{}, false
	}
	return Response{ID: id, Outcome: proposal.ToClient.TooLarge(int(min(size, math.MaxInt)))}, true
}
