package pending

import "github.com/tenet-go/tenet/machine"

// ValidChunk reports whether a leader can have sent p: it lies within a
// snapshot, and is empty only if the snapshot is.
func ValidChunk(p machine.Part) bool {
	s := p.Blob
	return s.Index > 0 && p.Offset <= s.Size && p.Length <= s.Size-p.Offset && (p.Length > 0 || s.Size == 0)
}
