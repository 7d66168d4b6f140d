package group

import (
	"encoding/base64"
	"encoding/binary"
	"errors"
	"fmt"
	"hash/crc32"

	"github.com/tenet-go/tenet/clock"
)

// ErrContext means that a write's context did not come from a Read of the same
// key.
var ErrContext = errors.New("not a context of this key")

// encodeContext returns a vector and a checksum, as text. The checksum includes the
// key, because the context of another key would replace values that nobody has
// seen.
func encodeContext(key string, v clock.Vector) string {
	b := v.AppendTo(make([]byte, 0, 32))
	return base64.RawURLEncoding.EncodeToString(binary.BigEndian.AppendUint32(b, checksum(key, b)))
}

func decodeContext(key, text string) (clock.Vector, error) {
	if text == "" {
		return clock.Vector{}, nil
	}
	b, err := base64.RawURLEncoding.Strict().DecodeString(text)
	end := len(b) - crc32.Size
	if err != nil || end < 0 || binary.BigEndian.Uint32(b[end:]) != checksum(key, b[:end]) {
		return clock.Vector{}, fmt.Errorf("%.40q is %w: use the context returned by a read of the key", text, ErrContext)
	}
	v, err := clock.DecodeVector(b[:end])
	if err != nil {
		return v, fmt.Errorf("%.40q is %w: %w", text, ErrContext, err)
	}
	return v, nil
}

func checksum(key string, vector []byte) uint32 {
	return crc32.Update(crc32.ChecksumIEEE([]byte(key)), crc32.IEEETable, vector)
}
