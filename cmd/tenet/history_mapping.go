package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/tenet-go/tenet/linearizability/engine"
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

// overriding returns the readings of the flag, and those of the mapping for the
// questions that the flag does not name.
func overriding(flag, mapping history.Readings) history.Readings {
	for entry := range strings.SplitSeq(string(mapping), ",") {
		question, _, _ := strings.Cut(entry, "=")
		if answer, _ := flag.Answer(question); answer == "" && entry != "" {
			flag += history.Readings("," + entry)
		}
	}
	return flag
}

// review returns an error if a field that the reader has not used changes the
// verdict v on the history of r.
func (f *checkFlags) review(ctx context.Context, command *cobra.Command, paths []string, r *report, v printed, check checkFunc) error {
	if !f.input.canReadAgain(paths) {
		f.warn(command, "the input cannot be read again, so unused fields that could change the verdict are not looked for: use a file")
		return nil
	}
	other := *f
	other.isAlternative = true
	var (
		loaded *report
		info   format.Info
		reads  int
	)
	read := func(o format.Options) (*history.History, error) {
		// The first read takes a sample, which a verdict at the time limit needs too.
		limited := ctx
		if reads++; reads == 1 {
			limited = command.Context()
		}
		other.model.name, other.input.reading = r.Model, &o
		var err error
		if loaded, info, err = other.load(limited, command, paths); err != nil {
			return nil, err
		}
		loaded.Model = widerModel(r.Model, loaded.history, info)
		return loaded.history, nil
	}
	// A misread result, such as a word for "not found", looks like one of a used store.
	// A draft then asks about both.
	firstQuestion, _, _ := strings.Cut(openQuestion(v), ". With ")
	isWithdrawn := inUseFlag.MatchString(firstQuestion)
	verdict := outcomeNamed(v.outcome())
	if isWithdrawn {
		verdict = engine.Invalid
	}
	refusal := format.Review(*f.input.reading, verdict, read, func(*history.History) (engine.Outcome, error) {
		v, err := check(&other, ctx, command, loaded, info)
		if err != nil {
			return engine.Undecided, err
		}
		if isWithdrawn && v.outcome() != engine.Valid.String() {
			return engine.Invalid, nil
		}
		return outcomeNamed(v.outcome()), nil
	})
	if cause := context.Cause(ctx); cause != nil && reads > 1 {
		return limitError{cause}
	}
	return refusal
}

// widerModel returns the model for another reading of a history that was checked
// against the named model. Another meaning of a field may need more operations.
func widerModel(name string, h *history.History, info format.Info) string {
	switch {
	case name != "register" && name != "cas-register" && name != "kv":
		return name
	case slices.ContainsFunc(h.Operations, func(op history.Operation) bool { return op.F == "txn" }), info.Model == "list":
		return info.Model
	case decodesAll(name, h):
		return name
	}
	return "kv"
}

func outcomeNamed(name string) engine.Outcome {
	for _, outcome := range []engine.Outcome{engine.Valid, engine.Invalid} {
		if outcome.String() == name {
			return outcome
		}
	}
	return engine.Undecided
}

// withDraft adds the draft of a mapping to an error about the input.
func (f *inputFlags) withDraft(ctx context.Context, command *cobra.Command, paths []string, err error) error {
	if !errors.As(err, new(*history.Error)) && !errors.As(err, new(inferenceError)) {
		return err
	}
	draft := f.draft(ctx, command, paths, err)
	if draft == "" {
		return err
	}
	// The list of all formats and the draft would not fit on one screen.
	if cause, _, listsFormats := strings.Cut(err.Error(), ": expected one of\n"); listsFormats {
		err = fmt.Errorf("%s: expected one that tenet history --help lists, or a --mapping", cause)
	}
	return fmt.Errorf("%w\n%s", err, strings.TrimSuffix(draft, "\n"))
}

// draft returns an empty line and the mapping that would settle the cause, or "".
func (f *inputFlags) draft(ctx context.Context, command *cobra.Command, paths []string, cause error) string {
	given, err := f.options()
	if err != nil || !f.canReadAgain(paths) {
		return ""
	}
	draft := format.Draft(given, func(o format.Options) (*history.History, error) {
		h, _, err := f.open(ctx, command, paths, o)
		return h, err
	}, cause)
	if draft == "" {
		return ""
	}
	return "\n" + draft
}

// openQuestion returns why a report is undecided, if a mapping may settle that.
func openQuestion(p printed) string {
	var reasons []string
	switch r := p.(type) {
	case *report:
		reasons = []string{r.Why}
	case *transactionReport:
		reasons = []string{r.Why}
	case *levelsReport:
		for _, row := range r.Levels {
			reasons = append(reasons, row.Why)
		}
	}
	at := slices.IndexFunc(reasons, func(why string) bool {
		// If no call succeeded, the word for success may be unfamiliar.
		return answerFlags.MatchString(why) || strings.Contains(why, "nothing to check")
	})
	if at < 0 || p.outcome() != engine.Undecided.String() {
		return ""
	}
	return reasons[at]
}
