package group

import (
	"fmt"

	"github.com/tenet-go/tenet/counter"
	"github.com/tenet-go/tenet/machine"
)

// codec rejects deltas whose Bounded setting differs. The node would drop them
// silently, whereas the host logs a decoding error. It also passes digests to receipts.
type codec struct {
	counter.Codec
	bounded  bool
	kind     byte // the first byte of deltas of this kind
	receipts *receipts
}

func newCodec(bounded bool, r *receipts) codec {
	var options []counter.Option
	if bounded {
		options = append(options, counter.Bounded())
	}
	return codec{bounded: bounded, receipts: r, kind: counter.New(counter.Replica{}, options...).Delta().AppendTo(nil)[0]}
}

// DecodeMessage implements machine.Codec.
func (c codec) DecodeMessage(b []byte) (machine.Message, error) {
	m, err := c.Codec.DecodeMessage(b)
	if d, is := m.(counter.Digest); is && err == nil {
		c.receipts.record(d)
	}
	if _, is := m.(counter.Delta); is && b[0] != c.kind {
		return nil, fmt.Errorf("counter: a delta of %w: it has Bounded: %t, and this node has Bounded: %t, so the two cannot merge", counter.ErrOther, !c.bounded, c.bounded)
	}
	return m, err
}
