package main

import (
	"fmt"
	"io"
	"strings"

	"github.com/spf13/cobra"

	"github.com/tenet-go/tenet/linearizability/history"
)

// This file turns the library's questions into flags. Only their answers become flags, and
// these have no text of a history.

// answerFlag returns the flag that gives an answer.
func answerFlag(a history.Answer) []string {
	if a.Reading == anyStart {
		return []string{"--init", initAny}
	}
	return []string{"--reading", string(a.Reading)}
}

// printQuestions prints a command for each answer to the first question, whose text the
// report has, and the flags for the other questions. One command then settles them all.
func printQuestions(w io.Writer, command *cobra.Command, paths []string, questions []history.Question) {
	if len(questions) == 0 {
		return
	}
	for i, answer := range questions[0].Answers {
		printCommand(w, i, commandLine(command, paths, answerFlag(answer)...))
		fmt.Fprintf(w, "  %-10s   if %s\n", "", answer.Meaning)
	}
	printFurtherQuestions(w, questions[1:])
}

// printCommand prints one of several alternative commands.
func printCommand(w io.Writer, position int, line string) {
	label := "or"
	if position == 0 {
		label = "run"
	}
	fmt.Fprintf(w, "  %-10s %s\n", label, line)
}

func printFurtherQuestions(w io.Writer, questions []history.Question) {
	for _, q := range questions {
		fmt.Fprintf(w, "  %-10s %s; add one of:\n", "and", q)
		for _, answer := range q.Answers {
			fmt.Fprintf(w, "  %-10s   %-30s if %s\n", "", strings.Join(answerFlag(answer), " "), answer.Meaning)
		}
	}
}

// whyOf returns the line "why" of a report. printQuestions has the rest of a question.
func whyOf(why string, questions []history.Question) string {
	if len(questions) == 0 {
		return why
	}
	return questions[0].String()
}
