package main

import (
	"cmp"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/tenet-go/tenet/internal/check/digits"
	"github.com/tenet-go/tenet/tla"
	"github.com/tenet-go/tenet/tla/trace"
)

// isRecording reports whether a path is a directory, or a file that package
// tla/record wrote. It does not read from a pipe, which would lose the bytes.
func isRecording(path string) bool {
	info, err := os.Stat(path)
	if path == "-" || err != nil {
		return false
	}
	if !info.Mode().IsRegular() {
		return info.IsDir()
	}
	file, err := os.Open(path)
	if err != nil {
		return false
	}
	defer func() { _ = file.Close() }() // it was only read
	start, err := io.ReadAll(io.LimitReader(file, 256))
	return err == nil && trace.IsRecording(start)
}

// runRecording checks the files of several processes.
func (f *specTraceFlags) runRecording(command *cobra.Command, m *tla.Model, paths []string) error {
	if slices.Contains(paths, "-") {
		return errors.New(`a recording cannot be read from "-": pass its files or their directory`)
	}
	ctx, name, begin := command.Context(), strings.Join(paths, " "), time.Now()
	recording, err := trace.ReadRecording(ctx, paths...)
	var found *trace.Result
	if err == nil {
		reported, options := begin, f.options()
		options.Progress = func(events, states int) {
			if time.Since(reported) >= 5*time.Second {
				reported = time.Now()
				fmt.Fprintf(command.ErrOrStderr(), "ordered %s of %s, searched %s\n",
					digits.Grouped(events), counted(recording.Events, "event"), counted(states, "state"))
			}
		}
		found, err = trace.CheckRecording(ctx, m.Program, recording, options)
	}
	var malformed *trace.RecordingError
	var unreadable *fs.PathError
	var unchecked *trace.UncheckedError
	switch {
	case errors.As(err, &unchecked): // the report lists it
	case errors.As(err, &malformed), errors.As(err, &unreadable):
		return err
	case errors.Is(err, trace.ErrEmpty):
		return fmt.Errorf("%s: %w", name, err)
	case errors.Is(err, trace.ErrUndecided), errors.Is(err, trace.ErrTooManyCandidates), err != nil && ctx.Err() != nil:
		return traceUndecided(command, name, err)
	case err != nil:
		return specFailure(command, err)
	}
	r := f.report(name, found, unchecked)
	r.Processes, r.States, r.Truncated, r.Seconds = recording.Processes, found.States, recording.Truncated, time.Since(begin).Seconds()
	return cmp.Or(f.print(command.OutOrStdout(), r), f.draw(command, name, m, found))
}
