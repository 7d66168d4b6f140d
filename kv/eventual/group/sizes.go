package group

import (
	"sync/atomic"
	"time"

	"github.com/tenet-go/tenet/kv/eventual"
	"github.com/tenet-go/tenet/machine"
)

// allowanceBytes is how much data extends the timeout of a request by one second. It
// lets a forwarded write cross two links of 64 KiB/s.
const allowanceBytes = 32 << 10

// sizes is a codec that records the largest entry that the node has seen in each
// partition. A read cannot know the size of its response in any other way.
type sizes struct {
	eventual.Codec
	placement eventual.Placement // of any ring
	largest   []atomic.Int64
}

// DecodeMessage implements machine.Codec.
func (s *sizes) DecodeMessage(b []byte) (machine.Message, error) {
	decoded, err := s.Codec.DecodeMessage(b)
	if packet, ok := decoded.(eventual.Packet); ok && len(b) >= allowanceBytes {
		for _, m := range packet.Messages {
			switch m := m.(type) {
			case eventual.Put:
				s.noteEntry(m.Entry)
			case eventual.Got:
				s.noteEntry(m.Entry)
			}
		}
	}
	return decoded, err
}

func (s *sizes) noteEntry(e eventual.Entry) { s.note(s.placement.Partition(e.Key), valueBytes(e)) }

func valueBytes(e eventual.Entry) (bytes int) {
	for _, sibling := range e.Siblings {
		bytes += len(sibling.Value)
	}
	return bytes
}

// note records a size, and returns the largest of the partition.
func (s *sizes) note(partition, bytes int) int64 {
	largest := &s.largest[partition]
	for old := largest.Load(); old < int64(bytes); old = largest.Load() {
		largest.CompareAndSwap(old, int64(bytes))
	}
	return largest.Load()
}

// allowance returns by how much large data extends the timeout of a request. There is
// none while fewer than a quorum of the key's owners are trusted.
func (s *Store) allowance(v *view, key, value string, quorum int) time.Duration {
	p := v.placement.Partition(key)
	seconds := s.sizes.note(p, len(value)) / allowanceBytes
	if seconds == 0 || v.trusted(v.placement.Owners(p)) < quorum {
		return 0
	}
	return time.Duration(seconds) * time.Second
}
