package client

import (
	"bufio"
	"bytes"
	"context"
	"encoding/binary"
	"fmt"
	"io"
	"strconv"

	"github.com/tenet-go/tenet/kv/internal/directory"
	"github.com/tenet-go/tenet/replicated"
)

// This file puts the directory into the replica of the first shard.

// The application versions.
const (
	// version has the directory and handoffs.
	version = 1
	// latestVersion has the register, and confirms snapshots.
	latestVersion = 2
)

// ApplicationVersion implements rsm.Versioned.
func (*replica) ApplicationVersion() uint64 { return latestVersion }

// ServiceProblem returns why the node refuses all calls, or nil. The replica's
// replicated.Node reports it.
func (r *replica) ServiceProblem() error {
	if err := r.problem.Load(); err != nil {
		return *err
	}
	return nil
}

// applyDirectory applies a command of the directory. The result is the number of
// the next shard before the command, or empty if the command is refused.
func (r *replica) applyDirectory(command string) string {
	c, err := directory.DecodeCommand(command)
	if place, opened := r.state.Place(); err != nil || !opened || place.Shard != 0 {
		return ""
	}
	before := r.directory.Load()
	if before == nil {
		before = directory.Static(nil)
	}
	after, ok := before.Apply(c)
	if !ok {
		return ""
	}
	r.redirect(after)
	return strconv.Itoa(before.Next)
}

func (r *replica) redirect(d *directory.Directory) {
	if r.tap != nil {
		r.tap.Redirected(d)
	}
	r.directory.Store(d)
	r.notify()
}

// notify wakes node.follow.
func (r *replica) notify() {
	select {
	case r.redirected <- struct{}{}:
	default:
	}
}

// direct applies a command to the directory. It returns 0 if the command is
// refused, and after Begin the ID of the handoff.
func (r *replica) direct(ctx context.Context, c directory.Command) (int, error) {
	result, err := propose(ctx, r.tap, r.directoryLog, c)
	if err != nil || result == "" {
		return 0, err
	}
	id, err := strconv.Atoi(result)
	if err != nil {
		return 0, fmt.Errorf("%w: the directory responds with %.100q", replicated.ErrUnknown, result)
	}
	return id, nil
}

// directoryFormat begins the directory's section of a snapshot.
const directoryFormat = "tenet directory, format 1\n"

// withSection is a snapshot that begins with a format, the length of a body in 4
// bytes, and that body.
type withSection struct {
	format string
	body   []byte
	rest   io.WriterTo
}

// WriteTo implements io.WriterTo.
func (s withSection) WriteTo(w io.Writer) (int64, error) {
	n, err := w.Write(append(binary.BigEndian.AppendUint32([]byte(s.format), uint32(len(s.body))), s.body...))
	if err != nil {
		return int64(n), err
	}
	more, err := s.rest.WriteTo(w)
	return int64(n) + more, err
}

// readSection returns the body of the next section, or nil if that has another format.
func readSection(in *bufio.Reader, format string) ([]byte, error) {
	head, _ := in.Peek(len(format) + 4) // the shard reports a short snapshot
	length, found := bytes.CutPrefix(head, []byte(format))
	if !found || len(length) < 4 {
		return nil, nil
	}
	var b bytes.Buffer // which grows only with the bytes that are there
	if _, err := io.CopyN(&b, in, int64(len(head))+int64(binary.BigEndian.Uint32(length))); err != nil {
		return nil, fmt.Errorf("shard: restore the section %q: %w", format, err)
	}
	return b.Bytes()[len(head):], nil
}

// readDirectory reads the directory that a snapshot begins with, or returns nil.
func readDirectory(in *bufio.Reader) (*directory.Directory, error) {
	body, err := readSection(in, directoryFormat)
	if body == nil {
		return nil, err
	}
	return directory.Decode(string(body))
}
