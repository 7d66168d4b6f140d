package main

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/tenet-go/tenet/linearizability/format"
	"github.com/tenet-go/tenet/linearizability/history"
)

// readMapping returns the mapping of --mapping, or nil.
func (f *inputFlags) readMapping() (*format.Mapping, error) {
	if f.mapping == "" || f.parsed != nil {
		return f.parsed, nil
	}
	file, err := os.Open(f.mapping)
	if err != nil {
		return nil, fmt.Errorf("--mapping: %w", err)
	}
	defer file.Close() //nolint:errcheck // it was only read

	const tooLarge = 2 << 20 // ParseMapping states its limit
	text, err := io.ReadAll(io.LimitReader(file, tooLarge))
	if err != nil {
		return nil, fmt.Errorf("--mapping: %w", err)
	}
	f.parsed, err = format.ParseMapping(text, f.mapping)
	return f.parsed, err
}

// draft returns an empty line and the mapping that the input needs, or "". modelName is
// the model that the user or the input has named, or "".
func (f *inputFlags) draft(ctx context.Context, command *cobra.Command, paths []string, modelName string) string {
	given, err := f.options()
	if err != nil || !f.canReadAgain(paths) {
		return ""
	}
	read := func(o format.Options) (*history.History, error) {
		h, _, err := f.open(ctx, command, paths, o)
		return h, err
	}
	draft := format.Draft(given, read, modelName)
	if draft == "" {
		return ""
	}
	return "\n\n" + strings.TrimSuffix(draft, "\n")
}

// withDraft adds the draft of a mapping to an error about the input.
func (f *inputFlags) withDraft(ctx context.Context, command *cobra.Command, paths []string, modelName string, err error) error {
	if _, isFlaw := errors.AsType[*history.Error](err); !isFlaw {
		return err
	}
	return fmt.Errorf("%w%s", err, f.draft(ctx, command, paths, modelName))
}

func (f *inputFlags) canReadAgain(paths []string) bool {
	if f.stdin != nil {
		return !f.stdin.overflowed
	}
	return !slices.ContainsFunc(paths, isPipe)
}

// rewindable keeps up to maxRewind bytes of a stream, to read it again.
type rewindable struct {
	source     io.Reader
	kept       []byte
	overflowed bool
}

const maxRewind = 16 << 20

// fromStart returns a reader of the whole stream.
func (r *rewindable) fromStart() (io.Reader, error) {
	if r.overflowed {
		return nil, errors.New("the stream is too large to be read again: use a file")
	}
	return io.MultiReader(bytes.NewReader(r.kept), r), nil
}

func (r *rewindable) Read(p []byte) (int, error) {
	n, err := r.source.Read(p)
	if r.overflowed || len(r.kept)+n > maxRewind {
		r.kept, r.overflowed = nil, true
	} else {
		r.kept = append(r.kept, p[:n]...)
	}
	return n, err
}
