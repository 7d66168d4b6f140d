package rsm

import (
	"encoding/binary"
	"errors"
	"fmt"

	"github.com/tenet-go/tenet/internal/wire"
)

// Entry is the content of a log entry: a Register, a Command or a
// RequireVersion. Its encoding is the data that a host proposes.
type Entry interface {
	// AppendTo appends the canonical encoding to b and returns the extended slice.
	AppendTo(b []byte) []byte
	fmt.Stringer
	isEntry()
}

type (
	// Register creates a session. The entry's log index becomes the session ID.
	// A client that retries a Register may create two sessions, but uses only
	// one of them.
	Register struct {
		// Now is a reading of the proposer's clock, in the unit of Limits.Idle.
		Now uint64
	}
	// Command applies an application command, unless it was already applied.
	Command struct {
		// Session is the session ID, at least 1.
		Session uint64
		// Seq numbers the commands of the session: 1, 2, 3... Attempts of the
		// same command have the same number.
		Seq uint64
		// Acknowledged means that the client no longer needs the results of
		// the commands up to this number. It is less than Seq.
		Acknowledged uint64
		// Now is a reading of the proposer's clock, in the unit of Limits.Idle.
		Now uint64
		// Data is the command for the application.
		Data string
	}
	// RequireVersion activates a version of a [Versioned] application: all replicas
	// need at least this version from now on. A replica with a lower one stops at
	// the entry, so a host must not propose it before all replicas have announced
	// that version.
	RequireVersion struct{ Version uint64 }
)

func (Register) isEntry()       {}
func (Command) isEntry()        {}
func (RequireVersion) isEntry() {}

func (e RequireVersion) String() string { return fmt.Sprintf("require version %d", e.Version) }

func (e Register) String() string { return fmt.Sprintf("register at time %d", e.Now) }
func (e Command) String() string {
	return fmt.Sprintf("session %d, command %d, acknowledged %d, at time %d: %q", e.Session, e.Seq, e.Acknowledged, e.Now, e.Data)
}

// The tags begin the encodings of entries. After them come the fields in their
// order: numbers are uvarints, strings are preceded by their length.
const (
	tagRegister byte = 1
	tagCommand  byte = 2
	tagVersion  byte = 'v'
)

// AppendTo appends the canonical encoding to b.
func (e RequireVersion) AppendTo(b []byte) []byte {
	return binary.AppendUvarint(append(b, tagVersion), e.Version)
}

// AppendTo appends the canonical encoding to b.
func (e Register) AppendTo(b []byte) []byte {
	return binary.AppendUvarint(append(b, tagRegister), e.Now)
}

// AppendTo appends the canonical encoding to b.
func (e Command) AppendTo(b []byte) []byte {
	b = append(b, tagCommand)
	b = wire.AppendUints(b, e.Session, e.Seq, e.Acknowledged, e.Now)
	return wire.AppendString(b, e.Data)
}

// ErrMalformed means that bytes are not a valid encoding. An error from
// Outcome.Err that matches it also matches ErrNotApplied.
var ErrMalformed = errors.New("malformed encoding")

// DecodeEntry decodes an entry. It accepts only the canonical encoding that
// AppendTo produces, and otherwise returns an error matching ErrMalformed. The
// entry shares memory with data.
func DecodeEntry(data string) (Entry, error) {
	tag, e, err := readEntry(data)
	switch {
	case err != nil:
		return nil, err
	case tag == tagRegister:
		return Register{Now: e.Now}, nil
	case tag == tagVersion:
		return RequireVersion{Version: e.Seq}, nil
	default:
		return e, nil
	}
}

// readEntry decodes an entry without allocating. For a Register, only Now is
// set. For a RequireVersion, Seq is the version.
func readEntry(data string) (tag byte, e Command, err error) {
	r := wire.OfString(data)
	tag = r.Byte("the kind of entry")
	switch tag {
	case tagRegister:
		e.Now = r.Uvarint("the time")
	case tagCommand:
		e = readCommand(r)
	case tagVersion:
		e.Seq = r.Uvarint("the version")
	default:
		r.Fail("unknown entry kind %d", tag)
	}
	if err := r.EndAs(ErrMalformed); err != nil {
		return 0, Command{}, fmt.Errorf("rsm: entry: %w", err)
	}
	return tag, e, nil
}

func readCommand(r *wire.Reader) Command {
	e := Command{Session: r.Uvarint("the session"), Seq: r.Uvarint("the sequence number"), Acknowledged: r.Uvarint("the acknowledged number"), Now: r.Uvarint("the time")}
	switch {
	case e.Session == 0:
		r.Fail("the session is 0, expected at least 1")
	case e.Acknowledged >= e.Seq:
		r.Fail("the acknowledged number is %d, expected less than the sequence number %d", e.Acknowledged, e.Seq)
	}
	e.Data = r.String("the command")
	return e
}
