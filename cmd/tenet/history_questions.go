package main

import (
	"fmt"
	"io"
	"regexp"
	"slices"
	"strings"

	"github.com/spf13/cobra"
)

// This file prints how to answer the library's questions.

const answerFlag = `--(?:negative-balances|model [a-z-]+|reading [a-z=,-]*[a-z]|init (?:nil|-?\d+|'[^']*'))`

var (
	inUseFlag = regexp.MustCompile(`--reading [a-z=,-]*initial=inferred`)
	// answerFlags matches the flags of one answer in the reason for an undecided verdict.
	answerFlags = regexp.MustCompile(answerFlag + `(?: ` + answerFlag + `)*`)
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
