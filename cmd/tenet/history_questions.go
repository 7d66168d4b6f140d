package main

import (
	"context"
	"fmt"
	"io"
	"regexp"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/tenet-go/tenet/linearizability/engine"
	"github.com/tenet-go/tenet/linearizability/format"
	"github.com/tenet-go/tenet/linearizability/history"
)

// The library withdraws a violation that rests on its guesses. This file does so for the
// one guess that only the command makes, the model, and prints how to answer a question.

// rivalModels has the models whose operations may have the same names as those of an
// inferred one. Queues are often logged with push and pop.
var rivalModels = map[string][]string{"stack": {"queue", "priority-queue"}}

// doubtModel makes a violation undecided if the model was inferred, and another one that
// fits the operations has none.
func (f *checkFlags) doubtModel(ctx context.Context, command *cobra.Command, r *report, h *history.History, info format.Info) {
	for _, name := range r.rivals {
		flags := *f
		flags.isAlternative = true
		other := &report{File: r.File, Format: r.Format, Model: name, history: h}
		if _, err := flags.decide(ctx, command, other, info); err != nil || other.Verdict == engine.Invalid.String() {
			continue
		}
		remedy := "--model " + name
		if both := inUseFlag.FindString(other.Why); both != "" {
			remedy += " " + both
		}
		r.withdraw(fmt.Sprintf("the operations fit several models, and the history is invalid with --model %s, but not with %s; choose with that flag", r.Model, remedy))
		return
	}
}

// withdraw replaces a violation with a question.
func (r *report) withdraw(why string) {
	r.Verdict, r.Why, r.Certified = engine.Undecided.String(), why, false
	r.Reason, r.Key, r.Earliest, r.Witness, r.States = "", "", nil, nil, nil
	r.evidence, r.pending, r.earliest = nil, nil, -1
}

var (
	inUseFlag = regexp.MustCompile(`--reading [a-z=,-]*initial=inferred`)
	// answerFlags matches the flags of one answer in the reason for an undecided verdict.
	answerFlags = regexp.MustCompile(`--model [a-z-]+( --reading [a-z=,-]*[a-z])?|--reading [a-z=,-]*[a-z]|--init (nil|-?\d+|'[^']*')`)
)

// printAnswers prints a command for each answer to the question of a report.
func printAnswers(w io.Writer, command *cobra.Command, paths []string, question string) {
	var printed []string
	for _, flags := range answerFlags.FindAllString(question, -1) {
		if slices.Contains(printed, flags) {
			continue
		}
		label := "or"
		if len(printed) == 0 {
			label = "run"
		}
		printed = append(printed, flags)
		fmt.Fprintf(w, "  %-10s %s\n", label, commandLine(command, paths, strings.Fields(flags)...))
	}
}
