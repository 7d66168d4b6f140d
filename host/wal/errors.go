package wal

import (
	"errors"
	"fmt"
)

// ErrClosed is the error of a log that was closed.
var ErrClosed = errors.New("wal: the log is closed")

// ErrEnd comes with a DamageError that Options.Truncate would prevent.
var ErrEnd = errors.New("only the end of the log is corrupt")

// DamageError reports that durable data is corrupt or missing. The log does not
// open, because other nodes may rely on the lost records.
type DamageError struct {
	// File is the name of the file in the log directory, and Offset is the
	// position of the corruption in it.
	File   string
	Offset int64
	// Found describes what was found, and what was expected.
	Found string
}

func (e *DamageError) Error() string {
	return fmt.Sprintf("wal: %s is corrupt at byte %d: %s. Durable data has changed or is missing. "+
		"Do not delete the file: the node would forget its votes. See docs/operate/failures.md", e.File, e.Offset, e.Found)
}

// VersionError reports a segment with an unsupported format version.
type VersionError struct {
	File    string
	Version uint32
}

func (e *VersionError) Error() string {
	return fmt.Sprintf("wal: %s has format version %d, and this program knows versions up to %d. Run the program that wrote it, or a newer one", e.File, e.Version, version)
}

// TooLargeError reports a record that was not appended because it exceeds
// Options.MaxRecord.
type TooLargeError struct {
	Group     uint64
	Size, Max int
}

func (e *TooLargeError) Error() string {
	return fmt.Sprintf("wal: group %d appended a record of %d bytes, and the largest allowed has %d. Refuse requests that are too large before they reach the log, or raise Options.MaxRecord", e.Group, e.Size, e.Max)
}
