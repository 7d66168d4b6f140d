package main

import (
	"bytes"
	"context"
	"errors"
	"io"
	"regexp"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/tenet-go/tenet/linearizability/format"
	"github.com/tenet-go/tenet/linearizability/history"
)

// checkFunc checks a loaded history, as checkFlags.check does.
type checkFunc func(*checkFlags, context.Context, *cobra.Command, *report, format.Info) (printed, error)

// loadAndCheck reads a history and checks it. Ambiguous input, such as times
// that contradict the order of the file, is checked in both of its readings, and
// is refused unless the verdicts agree. The report is nil if reading failed.
func (f *checkFlags) loadAndCheck(ctx context.Context, command *cobra.Command, paths []string, check checkFunc) (*report, printed, error) {
	r, info, err := f.load(ctx, command, paths)
	if err == nil {
		v, err := check(f, ctx, command, r, info)
		return r, v, err
	}
	readings, ok := f.input.readings(err, paths)
	// If values are misnamed, each reading may lose some, and both may be wrong.
	if !ok || readings[0].flags == "--field value=-" {
		return nil, nil, err
	}
	literal, other := *f, *f
	literal.input, other.input, other.isAlternative = readings[0].input, readings[1].input, true
	second, want, otherErr := other.loadAndCheck(ctx, command, paths, check)
	if otherErr != nil || readings[0].flags == "--field key=-" && lacksKey(second.history) {
		return nil, nil, err
	}
	r, v, literalErr := literal.loadAndCheck(ctx, command, paths, check)
	if literalErr != nil || !slices.Equal(verdicts(v), verdicts(want)) {
		return nil, nil, err
	}
	f.warn(command, "the input is ambiguous, and was read with %s; %s gives the same verdict", readings[0].flags, readings[1].flags)
	return r, v, nil
}

// lacksKey reports whether an operation has no key, as happens if keys are in
// fields of two names.
func lacksKey(h *history.History) bool {
	return slices.ContainsFunc(h.Operations, func(op history.Operation) bool { return op.Key.IsNil() })
}

// verdicts returns the verdict of a report, or those of a table of levels.
func verdicts(p printed) []string {
	all := []string{p.outcome()}
	if table, ok := p.(*levelsReport); ok {
		for _, row := range table.Levels {
			all = append(all, row.Verdict)
		}
	}
	return all
}

// reading is one way to read ambiguous input.
type reading struct {
	flags string
	input inputFlags
}

// remedies matches the end of package format's errors about ambiguous input: the
// flags that use the doubtful field, and those that ignore it.
var remedies = regexp.MustCompile(`; use (--.+?)(?: if [^,]+)?, or (--.+) to ignore (?:it|the times)$`)

// readings returns the literal reading and the other one, if err is about
// ambiguous input that can be read again.
func (f *inputFlags) readings(err error, paths []string) (both [2]reading, ok bool) {
	flaw, isFlaw := errors.AsType[*history.Error](err)
	if !isFlaw || len(paths) > 1 || !f.canReadAgain(paths[0]) {
		return both, false
	}
	match := remedies.FindStringSubmatch(flaw.Msg)
	if match == nil {
		return both, false
	}
	use, ignore := match[1], match[2]
	for i, flags := range []string{ignore, use} {
		var more inputFlags
		parser := &cobra.Command{}
		more.register(parser)
		if parser.ParseFlags(strings.Fields(flags)) != nil || parser.Flags().NArg() > 0 {
			return both, false // the name of a field has a space
		}
		both[i] = reading{flags, *f}
		both[i].input.fields = slices.Concat(f.fields, more.fields)
		if more.order != "" {
			both[i].input.order = more.order
		}
	}
	return both, true
}

func (f *inputFlags) canReadAgain(path string) bool {
	if path == "-" {
		return !f.stdin.overflowed
	}
	return sizeOf(path) > 0 // unlike a named pipe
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
		return nil, errors.New("standard input is too large to be read again: use a file")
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
