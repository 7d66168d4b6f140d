package main

import (
	"bytes"
	"context"
	"errors"
	"io"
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
	given, _ := f.input.options() // load reports errors
	var (
		flags = f // of the current reading
		reads int
		r     *report
		info  format.Info
		v     printed
	)
	read := func(o format.Options) (*history.History, error) {
		if reads++; reads > 1 {
			if !f.input.canReadAgain(paths) {
				return nil, errors.ErrUnsupported
			}
			flags = new(*f)
			flags.isAlternative = f.isAlternative || usesMore(o, given)
		}
		flags.input.reading = &o
		var err error
		if r, info, err = flags.load(ctx, command, paths); err != nil {
			r = nil
			return nil, err
		}
		return r.history, nil
	}
	_, err := format.Decide(given, read, func(*history.History) (verdict string, err error) {
		if v, err = check(flags, ctx, command, r, info); err != nil {
			return "", err
		}
		return strings.Join(verdicts(v), ","), nil
	})
	if err == nil {
		err = flags.review(ctx, command, paths, r, v, check)
	}
	if reads == 1 {
		return r, v, err
	}
	if err != nil {
		return nil, nil, err
	}
	for _, text := range ambiguities(r.history) {
		f.warn(command, "%s", text)
	}
	return r, v, nil
}

// readLiterally reads a history, and ignores doubtful fields with a warning.
func (f *inputFlags) readLiterally(command *cobra.Command, paths []string) (h *history.History, info format.Info, err error) {
	given, _ := f.options() // read reports errors
	read := func(o format.Options) (_ *history.History, err error) {
		switch {
		case f.reading != nil && !f.canReadAgain(paths):
			return nil, errors.ErrUnsupported
		case usesMore(o, given): // nothing is compared
			return &history.History{}, nil
		}
		f.reading = &o
		h, info, err = f.read(command.Context(), command, paths)
		return h, err
	}
	if _, err := format.Decide(given, read, func(*history.History) (bool, error) { return true, nil }); err != nil {
		return nil, info, err
	}
	for _, text := range ambiguities(h) {
		warn(command, "%s", strings.Replace(text, "gives the same verdict", "may give other figures", 1))
	}
	return h, info, nil
}

// ambiguities returns the assumptions that format.Decide has added.
func ambiguities(h *history.History) (texts []string) {
	for _, a := range h.Assumptions {
		if strings.HasPrefix(a.Text, "the input is ambiguous") {
			texts = append(texts, a.Text)
		}
	}
	return texts
}

// usesMore reports whether o uses times or a field that the given options do not.
func usesMore(o, given format.Options) bool {
	for role, name := range o.Fields {
		if name != "-" && given.Fields[role] == "" {
			return true
		}
	}
	return o.Order == format.OrderTime && given.Order != o.Order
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
