package gossip

import (
	"crypto/aes"
	"crypto/cipher"
	"encoding/binary"
	"errors"
	"fmt"
	"hash/crc32"

	"github.com/tenet-go/tenet/detector/internal/mesh"
)

// The first byte of a datagram is its format. Another version of the wire format
// takes other values, and keeps those after which nothing follows.
const (
	formatMask     = 0xf0 // the bits that all formats share
	formatKnock    = 0xa0 // nothing follows: tests whether the port is open
	formatRejected = 0xa1 // nothing follows: the response to an unreadable datagram
	formatPlainV1  = 0xa2 // a CRC-32 of the label and the packet, and the packet
	formatSealedV1 = 0xa3 // a nonce, and the packet in AES-GCM, with the label as additional data
)

const (
	maxKeys   = 8
	nonceSize = 12
	tagSize   = 16
	// maxDatagram is below the 1,232 bytes that every IPv6 path carries unfragmented.
	maxDatagram = 1 + nonceSize + mesh.MaxPacket + tagSize
)

// envelope converts between packets and the datagrams of one cluster.
type envelope struct {
	label []byte
	keys  []cipher.AEAD
}

func newEnvelope(label string, keys [][]byte) (*envelope, error) {
	if len(keys) > maxKeys {
		return nil, fmt.Errorf("there are %d keys, expected at most %d", len(keys), maxKeys)
	}
	if label == NoLabel {
		label = ""
	}
	e := &envelope{label: []byte("tenet gossip 1 " + label)}
	for i, key := range keys {
		block, err := aes.NewCipher(key)
		if err != nil {
			return nil, fmt.Errorf("key %d has %d bytes, expected 16, 24 or 32", i+1, len(key))
		}
		gcm, err := cipher.NewGCM(block)
		if err != nil {
			return nil, err
		}
		e.keys = append(e.keys, gcm)
	}
	return e, nil
}

func (e *envelope) checksum(packet []byte) uint32 {
	return crc32.Update(crc32.ChecksumIEEE(e.label), crc32.IEEETable, packet)
}

func (e *envelope) seal(packet []byte, random func([]byte)) []byte {
	b := make([]byte, 0, 1+nonceSize+len(packet)+tagSize)
	if len(e.keys) == 0 {
		return append(binary.BigEndian.AppendUint32(append(b, formatPlainV1), e.checksum(packet)), packet...)
	}
	b = append(b, formatSealedV1)[:1+nonceSize]
	random(b[1:])
	return e.keys[0].Seal(b, b[1:], packet, e.label)
}

func (e *envelope) open(b []byte) ([]byte, error) {
	switch {
	case len(b) > crc32.Size && b[0] == formatPlainV1:
		return e.openPlain(binary.BigEndian.Uint32(b[1:]), b[1+crc32.Size:])
	case len(b) > nonceSize && b[0] == formatSealedV1:
		return e.openSealed(b[1:1+nonceSize], b[1+nonceSize:])
	}
	return nil, errors.New("unrecognized format: the sender is another program, or has another wire version")
}

func (e *envelope) openPlain(checksum uint32, packet []byte) ([]byte, error) {
	if len(e.keys) > 0 {
		return nil, errors.New("not encrypted: give the sender the same Keys")
	}
	if checksum != e.checksum(packet) {
		return nil, errors.New("wrong checksum: compare the sender's Cluster")
	}
	return packet, nil
}

func (e *envelope) openSealed(nonce, sealed []byte) ([]byte, error) {
	for _, key := range e.keys {
		if packet, err := key.Open(nil, nonce, sealed, e.label); err == nil {
			return packet, nil
		}
	}
	return nil, errors.New("no key decrypts it: compare the sender's Keys and Cluster")
}
