package group

import (
	"encoding/base64"
	"encoding/binary"
	"fmt"
	"hash/crc64"

	"github.com/tenet-go/tenet/host"
	"github.com/tenet-go/tenet/internal/clusterid"
	"github.com/tenet-go/tenet/kv/eventual"
)

// contexts turns what a read has seen into text, and back. The context of
// another key would replace values that its client has not seen, so a checksum
// ties each to its cluster, store and key. It finds mistakes, not forgeries.
type contexts struct{ seed uint64 }

var polynomial = crc64.MakeTable(crc64.ECMA)

const checksumBytes = 8

// contextsOf uses the ID from an init. Any other appears while clients hold contexts.
func contextsOf(id host.Identity, group uint64) contexts {
	return newContexts(id.Cluster+"\x00"+clusterid.OriginForRelease7(id.Origin, id.ClusterID), group)
}

func newContexts(cluster string, group uint64) contexts {
	return contexts{crc64.Checksum(binary.BigEndian.AppendUint64([]byte(cluster), group), polynomial)}
}

func (c contexts) checksum(key string, seen []byte) uint64 {
	return crc64.Update(crc64.Update(c.seed, polynomial, seen), polynomial, []byte(key))
}

func (c contexts) encode(key string, seen eventual.Dots) string {
	if seen.Empty() {
		return ""
	}
	b := seen.AppendTo(make([]byte, 0, 48))
	return base64.RawURLEncoding.EncodeToString(binary.BigEndian.AppendUint64(b, c.checksum(key, b)))
}

func (c contexts) decode(key, text string) (eventual.Dots, error) {
	if text == "" {
		return eventual.Dots{}, nil
	}
	b, err := base64.RawURLEncoding.DecodeString(text)
	end := len(b) - checksumBytes
	if err != nil || end < 0 || binary.BigEndian.Uint64(b[end:]) != c.checksum(key, b[:end]) {
		return eventual.Dots{}, fmt.Errorf("%w: use the context returned by a read of this key in this store", eventual.ErrContext)
	}
	seen, err := eventual.DecodeDots(b[:end])
	if err != nil {
		return eventual.Dots{}, fmt.Errorf("%w: %w", eventual.ErrContext, err)
	}
	return seen, nil
}
