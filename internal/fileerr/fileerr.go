// Package fileerr tells why an operation on a file has failed, and what the operator
// can do about it. None of these causes says anything about the file's content, so
// no remedy here discards data.
package fileerr

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"slices"
)

// Cause is the reason why the operating system has refused an operation on a file.
type Cause int

// The causes.
const (
	// Other is any other error, such as a missing file or a wrong checksum.
	Other Cause = iota
	// Denied is a missing permission.
	Denied
	// ReadOnly is a read-only file system.
	ReadOnly
	// Device is an I/O error.
	Device
	// Shortage is a lack of file descriptors or memory, which passes.
	Shortage
)

// CauseOf classifies an error. An error of a socket is Other, whatever its number.
func CauseOf(err error) Cause {
	cause, _ := classify(err)
	return cause
}

// classify also returns the path of the file.
func classify(err error) (_ Cause, path string) {
	var reason error
	if failed, ok := errors.AsType[*fs.PathError](err); ok {
		reason, path = failed.Err, failed.Path
	} else if failed, ok := errors.AsType[*os.LinkError](err); ok {
		reason, path = failed.Err, failed.New
	}
	matches := func(target error) bool { return errors.Is(reason, target) }
	switch {
	case matches(fs.ErrPermission):
		return Denied, path
	case slices.ContainsFunc(readOnlyErrors, matches):
		return ReadOnly, path
	case slices.ContainsFunc(deviceErrors, matches):
		return Device, path
	case slices.ContainsFunc(shortageErrors, matches):
		return Shortage, path
	}
	return Other, path
}

// explained is an error with its remedy.
type explained struct {
	error
	remedy string
}

func (e *explained) Error() string { return fmt.Sprintf("%v; %s", e.error, e.remedy) }
func (e *explained) Unwrap() error { return e.error }

// Explain adds the remedy to an error. It returns err itself if the cause is Other, or
// if err has its remedy already, so each layer may call it.
func Explain(err error) error {
	if _, done := errors.AsType[*explained](err); done {
		return err
	}
	var remedy string
	switch cause, path := classify(err); cause {
	case Other:
		return err
	case Denied:
		remedy = describeAccess(path) + "run as the user that owns the files, " +
			"or give this user access to all of them, as with chown -R"
	case ReadOnly:
		remedy = "mount the file system for writing, and retry; " +
			"if it became read-only by itself, check the kernel log and the disk first"
	case Device:
		remedy = "keep the files, check the kernel log and the disk, and retry; " +
			`if the error stays, see "A file that cannot be read or written" in docs/operate/failures.md`
	case Shortage:
		remedy = "the process lacks file descriptors or memory: retry, or raise its limits, as with ulimit -n"
	}
	return &explained{err, remedy}
}
