package lockmodel

import (
	"encoding/binary"
	"errors"
	"fmt"
	"time"

	"github.com/tenet-go/tenet/internal/wire"
	"github.com/tenet-go/tenet/lock"
	"github.com/tenet-go/tenet/machine"
)

type (
	// Ask is a command of a client in flight to the table. At is what the
	// client's clock read when it was sent.
	Ask struct {
		At      time.Duration
		Command lock.Command
	}
	// Told is the answer.
	Told struct {
		At     time.Duration
		Answer lock.Answer
	}
	// Write is a write to the file that the lock protects.
	Write struct{ Token lock.Token }
	// Written tells the application that the file was written.
	Written struct{ Token lock.Token }
)

func (m Ask) String() string {
	s := fmt.Sprintf("%T %+[1]v", m.Command.Op)
	if m.Command.Seen != 0 {
		s += fmt.Sprintf(", tick %d is over", m.Command.Seen)
	}
	return fmt.Sprintf("%s, sent at %v", s, m.At)
}

func (m Told) String() string {
	s := fmt.Sprintf("%v in tick %d, to what was sent at %v", m.Answer.Outcome, m.Answer.Tick, m.At)
	if token := m.Answer.Grant.Token; token != 0 {
		s += fmt.Sprintf(", token %d", token)
	}
	return s
}
func (m Write) String() string   { return fmt.Sprintf("write with token %d", m.Token) }
func (m Written) String() string { return fmt.Sprintf("written with token %d", m.Token) }

// The first bytes of messages.
const (
	tagAsk   = 'a'
	tagTold  = 't'
	tagWrite = 'w'
)

func appendText(b []byte, at time.Duration, text string) []byte {
	b = binary.AppendUvarint(b, uint64(at))
	return append(binary.AppendUvarint(b, uint64(len(text))), text...)
}

// AppendTo appends the canonical encoding to b.
func (m Ask) AppendTo(b []byte) []byte {
	return appendText(append(b, tagAsk), m.At, m.Command.Encode())
}

// AppendTo appends the canonical encoding to b.
func (m Told) AppendTo(b []byte) []byte {
	return appendText(append(b, tagTold), m.At, m.Answer.Encode())
}

// AppendTo appends the canonical encoding to b.
func (m Write) AppendTo(b []byte) []byte {
	return binary.AppendUvarint(append(b, tagWrite), uint64(m.Token))
}

// AppendTo appends the canonical encoding to b.
func (m Written) AppendTo(b []byte) []byte { return binary.AppendUvarint(b, uint64(m.Token)) }

// Codec decodes messages. There are no records.
type Codec struct{}

// DecodeMessage implements machine.Codec.
func (Codec) DecodeMessage(b []byte) (machine.Message, error) {
	r := wire.NewReader(b)
	var m machine.Message
	var err error
	switch tag := r.Byte("kind of message"); tag {
	case tagAsk:
		ask := Ask{At: time.Duration(r.Uvarint("time"))}
		ask.Command, err = lock.DecodeCommand(r.String("command"))
		m = ask
	case tagTold:
		told := Told{At: time.Duration(r.Uvarint("time"))}
		told.Answer, err = lock.DecodeAnswer(r.String("answer"))
		m = told
	case tagWrite:
		m = Write{lock.Token(r.Uvarint("token"))}
	default:
		r.Fail("the message begins with %q", tag)
	}
	return m, errors.Join(r.End(), err)
}

// DecodeRecord implements machine.Codec.
func (Codec) DecodeRecord([]byte) (machine.Record, error) { return nil, errNoRecords }

var errNoRecords = errors.New("locktest: there are no records")

// Wish is what a client's user wants.
type Wish byte

// The wishes.
const (
	// Get asks for the lock, or renews the session if it was asked for.
	Get Wish = iota + 1
	// Use writes to the file.
	Use
	// Unlock gives the lock back.
	Unlock
)

func (w Wish) String() string { return [...]string{"get", "use", "unlock"}[w-1] }

// AppendTo appends the canonical encoding to b.
func (w Wish) AppendTo(b []byte) []byte { return append(b, byte(w)) }
