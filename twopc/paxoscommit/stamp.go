package paxoscommit

import (
	"bytes"
	"fmt"

	"github.com/tenet-go/tenet/internal/wire"
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/twopc"
)

// Stamped is a message or a record with the acceptors of the node that wrote
// it. See Config.Stamp.
type Stamped struct {
	Acceptors twopc.NodeSet
	Data      machine.Data
}

func (s Stamped) String() string { return fmt.Sprintf("%v, with acceptors %v", s.Data, s.Acceptors) }

// AppendTo appends the canonical encoding to b.
func (s Stamped) AppendTo(b []byte) []byte { return s.Data.AppendTo(s.Acceptors.AppendTo(b)) }

// stamp is the acceptors of a node with Config.Stamp, and nil without it.
type stamp twopc.NodeSet

// addTo stamps the records and messages of a step.
func (own stamp) addTo(out *machine.Output) {
	if own == nil {
		return
	}
	own.addToRecords(out.Records)
	for i, s := range out.Sends {
		out.Sends[i].Message = Stamped{twopc.NodeSet(own), s.Message}
	}
}

func (own stamp) addToRecords(records []machine.Record) []machine.Record {
	if own != nil {
		for i, r := range records {
			records[i] = Stamped{twopc.NodeSet(own), r}
		}
	}
	return records
}

// strip returns a message or a record without its stamp, and reports whether
// the node accepts it (Arrives in spec/paxoscommit/PaxosCommit.tla).
func (own stamp) strip(d machine.Data) (machine.Data, bool) {
	if own == nil {
		return d, true
	}
	s, _ := d.(Stamped)
	return s.Data, s.Acceptors.Equal(twopc.NodeSet(own))
}

// Codec returns the codec of the protocol's messages and records. With
// Config.Stamp it fails for other acceptors, with an error that names both
// lists, so that a host can report what the node would silently ignore.
func (p *Protocol) Codec() machine.Codec {
	if p.stamp == nil {
		return Codec{}
	}
	return stampedCodec{p.acceptors, p.acceptors.AppendTo(nil)}
}

type stampedCodec struct {
	acceptors twopc.NodeSet
	prefix    []byte // their encoding
}

// DecodeMessage implements machine.Codec.
func (c stampedCodec) DecodeMessage(b []byte) (machine.Message, error) {
	return decodeStamped(c, b, Codec{}.DecodeMessage)
}

// DecodeRecord implements machine.Codec.
func (c stampedCodec) DecodeRecord(b []byte) (machine.Record, error) {
	return decodeStamped(c, b, Codec{}.DecodeRecord)
}

func decodeStamped[D machine.Data](c stampedCodec, b []byte, decode func([]byte) (D, error)) (machine.Data, error) {
	rest, found := bytes.CutPrefix(b, c.prefix)
	if !found {
		theirs := reader{wire.NewReader(b)}.nodes()
		return nil, fmt.Errorf("paxoscommit: it was written with the acceptors %v, but this node has %v", theirs, c.acceptors)
	}
	d, err := decode(rest)
	if err != nil {
		return nil, err
	}
	return Stamped{c.acceptors, d}, nil
}
