package transport

import (
	"encoding/binary"
	"errors"
	"fmt"
	"hash/crc32"
	"io"

	"github.com/tenet-go/tenet/machine"
)

// purpose is what a connection is used for.
type purpose uint8

const (
	forMessages purpose = iota
	forParts
	forClient
)

// hello is the first message from either end. The response carries a version,
// or a refusal and its explanation.
//
// It can only grow: fields are added at its end, and unknown ones ignored. So
// every release can read a refusal, and report it.
type hello struct {
	versions versions
	purpose  purpose
	from, to machine.NodeID // 0 for clients
	folder   [16]byte
	cluster  string
	kind     string // of client
	origin   string // of the data of a node
	settings string // Config.Settings
	address  string // of the node that connects
	shared   string // Config.Shared
	// expects is the hexadecimal directory ID with which the node that connects knows
	// the other, or "".
	expects string
	// unused holds the place of a text that release 7 may send.
	unused    string
	clusterID string

	version uint16
	refusal Reason
	text    string
}

const (
	magic = "tenet\x00\r\n"
	// maxHello bounds the handshake, in bytes, and maxName each string in it.
	maxHello = 8192
	maxName  = 1024
)

var errNotTenet = errors.New("the other end does not speak this protocol")

// write writes magic, length, fields and CRC-32C in one call.
func (h *hello) write(w io.Writer) error {
	b := append(make([]byte, 0, 256), magic...)
	b = append(b, 0, 0)
	b = binary.LittleEndian.AppendUint16(b, h.versions.least)
	b = binary.LittleEndian.AppendUint16(b, h.versions.most)
	b = append(b, byte(h.purpose))
	b = binary.LittleEndian.AppendUint32(b, uint32(h.from))
	b = binary.LittleEndian.AppendUint32(b, uint32(h.to))
	b = append(b, h.folder[:]...)
	b = binary.LittleEndian.AppendUint16(b, h.version)
	b = append(b, byte(h.refusal))
	for _, s := range []string{h.cluster, h.kind, h.text, h.origin, h.settings, h.address, h.shared, h.expects, h.unused, h.clusterID} {
		s = s[:min(len(s), maxName)]
		b = append(binary.LittleEndian.AppendUint16(b, uint16(len(s))), s...)
	}
	fields := b[len(magic)+2:]
	binary.LittleEndian.PutUint16(b[len(magic):], uint16(len(fields)))
	b = binary.LittleEndian.AppendUint32(b, crc32.Checksum(fields, castagnoli))
	_, err := w.Write(b)
	return err
}

// readHello reads only the bytes of the hello: the bytes that follow may be for
// another reader.
func readHello(r io.Reader) (*hello, error) {
	var head [len(magic) + 2]byte
	if _, err := io.ReadFull(r, head[:]); err != nil {
		return nil, err
	}
	if isTLSRecord(head[:]) {
		return nil, errUsesTLS
	}
	if string(head[:len(magic)]) != magic {
		return nil, errNotTenet
	}
	length := int(binary.LittleEndian.Uint16(head[len(magic):]))
	if length > maxHello {
		return nil, fmt.Errorf("a handshake of %d bytes: at most %d are allowed", length, maxHello)
	}
	b := make([]byte, length+4)
	if _, err := io.ReadFull(r, b); err != nil {
		return nil, err
	}
	if crc32.Checksum(b[:length], castagnoli) != binary.LittleEndian.Uint32(b[length:]) {
		return nil, fmt.Errorf("%w in the handshake", errDamaged)
	}
	return decodeHello(b[:length])
}

// limitVersion lowers the highest version that a valid encoded hello offers.
func limitVersion(b []byte, most uint16) {
	fields, sum := b[len(magic)+2:len(b)-4], b[len(b)-4:]
	binary.LittleEndian.PutUint16(fields[2:], min(binary.LittleEndian.Uint16(fields[2:]), most))
	binary.LittleEndian.PutUint32(sum, crc32.Checksum(fields, castagnoli))
}

// helloFixed is the size of the fields before the strings.
const helloFixed = 2 + 2 + 1 + 4 + 4 + 16 + 2 + 1

func decodeHello(b []byte) (*hello, error) {
	if len(b) < helloFixed {
		return nil, errors.New("the handshake is too short")
	}
	h := &hello{
		versions: versions{binary.LittleEndian.Uint16(b), binary.LittleEndian.Uint16(b[2:])},
		purpose:  purpose(b[4]),
		from:     machine.NodeID(binary.LittleEndian.Uint32(b[5:])),
		to:       machine.NodeID(binary.LittleEndian.Uint32(b[9:])),
		folder:   [16]byte(b[13:29]),
		version:  binary.LittleEndian.Uint16(b[29:]),
		refusal:  Reason(b[31]),
	}
	b = b[helloFixed:]
	for _, s := range []*string{&h.cluster, &h.kind, &h.text, &h.origin, &h.settings, &h.address, &h.shared, &h.expects, &h.unused, &h.clusterID} {
		// The hello of an old release ends early. It is decoded so that its refusal
		// can give the reason, and because a Guard accepts it.
		if len(b) == 0 && (s == &h.settings || s == &h.shared || s == &h.expects || s == &h.unused || s == &h.clusterID) {
			break
		}
		if len(b) < 2 || len(b)-2 < int(binary.LittleEndian.Uint16(b)) {
			return nil, errors.New("a name in the handshake is truncated")
		}
		length := int(binary.LittleEndian.Uint16(b))
		*s, b = string(b[2:2+length]), b[2+length:]
	}
	return h, nil
}
