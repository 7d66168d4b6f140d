package detector

import (
	"math"
	"time"

	"github.com/tenet-go/tenet/internal/wire"
	"github.com/tenet-go/tenet/machine"
)

// Codec is the [machine.Codec] of the detector's messages and records. It
// accepts only the canonical encoding, which AppendTo produces.
type Codec struct{}

// DecodeMessage decodes a message.
func (Codec) DecodeMessage(b []byte) (machine.Message, error) {
	r := wire.NewReader(b)
	return wire.Finish(r, "detector: message", readMessage(r))
}

func readMessage(r *wire.Reader) machine.Message {
	switch tag := r.Byte("the message type"); tag {
	case tagPing:
		return Ping{readTime(r), r.Node(), readNews(r)}
	case tagAck:
		return Ack{readTime(r), r.Node(), r.Node(), readNews(r)}
	case tagAsk:
		return Ask{readTime(r), r.Node(), readNews(r)}
	case tagTell:
		return Tell{readNews(r)}
	case tagBeat:
		return Beat{readNews(r)}
	case tagMeet:
		return Meet{readNews(r)}
	default:
		r.Fail("%d is not a known message type", tag)
		return nil
	}
}

// DecodeRecord decodes a record.
func (Codec) DecodeRecord(b []byte) (machine.Record, error) {
	r := wire.NewReader(b)
	return wire.Finish[machine.Record](r, "detector: record", Life{uint32(r.AtMost("the life", MaxLife))})
}

func readTime(r *wire.Reader) time.Duration { return time.Duration(r.AtMost("a time", math.MaxInt64)) }

// leastNews is how many bytes an element of News takes at least.
const leastNews = 5

func readNews(r *wire.Reader) []News {
	n := r.CountOf("the number of updates", leastNews)
	if n == 0 {
		return nil
	}
	news := make([]News, n)
	for i := range news {
		id := r.Node()
		incarnation := NewIncarnation(uint32(r.AtMost("a restart counter", MaxLife)), uint32(r.AtMost("a refutation counter", math.MaxUint32)))
		status := r.Byte("a status")
		if status > byte(Left) {
			r.Fail("a status is %d, expected at most %d", status, Left)
		}
		news[i] = News{Member{id, incarnation, Status(status)}, r.Node()}
		if r.Failed() {
			return nil
		}
	}
	return news
}
