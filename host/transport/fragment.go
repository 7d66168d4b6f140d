package transport

import (
	"bytes"
	"fmt"
	"slices"

	"github.com/tenet-go/tenet/internal/wire"
)

// The payload of a frame with a fragment is
//
//	fragmentTag             a uvarint that no channel is encoded as
//	lane                    uvarint
//	whether it is the last  1 byte
//	length, data            a piece of the payload of a message
const (
	fragmentTag = "\x80\x00"
	// maxFragment bounds the data that a sender puts into a fragment.
	maxFragment = 512 << 10
)

func appendFragment(b []byte, lane uint64, last bool, data []byte) []byte {
	start := len(b)
	b = append(append(b, make([]byte, headerSize)...), fragmentTag...)
	b = wire.AppendBool(wire.AppendUint(b, lane), last)
	b = append(wire.AppendUint(b, len(data)), data...)
	seal(b[start:])
	return b
}

// reassembling returns a handler for the payloads of one connection, which passes
// whole messages to handle.
func reassembling(handle func([]byte) error) func([]byte) error {
	incomplete := map[uint64][]byte{} // by lane
	return func(payload []byte) error {
		fragment, ok := bytes.CutPrefix(payload, []byte(fragmentTag))
		if !ok {
			return handle(payload)
		}
		r := wire.InPlace(fragment)
		lane, last, data := r.Uvarint("lane"), r.Bool("last"), r.String("data")
		if err := r.End(); err != nil {
			return fmt.Errorf("invalid fragment: %w", err)
		}
		message, begun := incomplete[lane]
		switch {
		case !begun && len(incomplete) == maxLanes:
			return fmt.Errorf("fragments of more than %d messages at a time", maxLanes)
		case len(message)+len(data) > maxPayload:
			return fmt.Errorf("fragments of a message of more than %d bytes", maxPayload)
		case last:
			delete(incomplete, lane)
			return handle(append(message, data...))
		}
		if cap(message)-len(message) < len(data) { // append would add only a quarter
			message = slices.Grow(message, min(len(message)+len(data), maxPayload-len(message)))
		}
		incomplete[lane] = append(message, data...)
		return nil
	}
}
