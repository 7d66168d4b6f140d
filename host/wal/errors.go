package wal

import (
	"errors"
	"fmt"
)

// ErrClosed is the error of a log that was closed.
var ErrClosed = errors.New("wal: the log is closed")

// DamageError says that durable bytes are not the bytes that were written. The
// log does not open, because the lost records may be promises to others.
type DamageError struct {
	// File is the name of the damaged file in the folder of the log, and Offset
	// is the position of the damage in it.
	File   string
	Offset int64
	// Found says what is there, and what was expected.
	Found string
}

func (e *DamageError) Error() string {
	return fmt.Sprintf("wal: %s is damaged at byte %d: %s. Bytes that were durable have changed or are gone. "+
		"Do not delete the file: the node would forget what it has promised. See docs/corruption.md", e.File, e.Offset, e.Found)
}

// VersionError says that a segment has a format that this package does not
// know.
type VersionError struct {
	File    string
	Version uint32
}

func (e *VersionError) Error() string {
	return fmt.Sprintf("wal: %s has format version %d, and this program knows versions up to %d. Run the program that wrote it, or a newer one", e.File, e.Version, version)
}

// TooLargeError says that a record was not appended, because it is larger than
// Options.MaxRecord.
type TooLargeError struct {
	Group     uint64
	Size, Max int
}

func (e *TooLargeError) Error() string {
	return fmt.Sprintf("wal: group %d appended a record of %d bytes, and the largest allowed has %d. Refuse requests that are too large before they reach the log, or raise Options.MaxRecord", e.Group, e.Size, e.Max)
}
