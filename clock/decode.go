package clock

import (
	"encoding/binary"
	"errors"
	"fmt"

	"github.com/tenet-go/tenet/internal/wire"
)

// ErrMalformed means that the input is not a valid encoding.
var ErrMalformed = errors.New("malformed encoding")

// DecodeVector decodes the output of [Vector.AppendTo] and rejects any other
// input.
func DecodeVector(b []byte) (Vector, error) {
	r := wire.NewReader(b)
	v := readVector(r)
	if err := r.EndAs(ErrMalformed); err != nil {
		return Vector{}, fmt.Errorf("clock: version vector: %w", err)
	}
	return v, nil
}

// DecodeDotted decodes the output of [Dotted.AppendTo] and rejects any other
// input.
func DecodeDotted(b []byte) (Dotted, error) {
	r := wire.NewReader(b)
	d := Dotted{readDot(r), readVector(r)}
	if d.Past.Has(d.Dot) {
		r.Fail("the write %v is in its own past", d.Dot)
	}
	if err := r.EndAs(ErrMalformed); err != nil {
		return Dotted{}, fmt.Errorf("clock: dotted version vector: %w", err)
	}
	return d, nil
}

// DecodeTimestamp decodes the output of [Timestamp.AppendTo] and rejects any
// other input.
func DecodeTimestamp(b []byte) (Timestamp, error) {
	const size = 12
	if len(b) != size {
		return Timestamp{}, fmt.Errorf("clock: timestamp: %w: %d bytes, expected %d", ErrMalformed, len(b), size)
	}
	return Timestamp{int64(binary.BigEndian.Uint64(b) ^ sign), binary.BigEndian.Uint32(b[8:])}, nil
}

func readVector(r *wire.Reader) Vector {
	n := r.CountOf("the number of nodes", 2)
	if n == 0 {
		return Vector{}
	}
	v := Vector{make([]Dot, n)}
	for i := range v.last {
		v.last[i] = readDot(r)
		if i > 0 && v.last[i].Node <= v.last[i-1].Node {
			r.Fail("node %d after node %d, expected them to ascend", v.last[i].Node, v.last[i-1].Node)
		}
		if r.Failed() {
			return Vector{}
		}
	}
	return v
}

func readDot(r *wire.Reader) Dot {
	d := Dot{r.Uvarint("a node"), r.Uvarint("its count")}
	if d.Count == 0 || d.Count > MaxCount {
		r.Fail("the count of node %d is %d, expected 1 to %d", d.Node, d.Count, uint64(MaxCount))
	}
	return d
}
