package main

import (
	"fmt"
	"io"
	"os"
	"regexp"
	"strings"
	"time"
)

// shownOutput is how many bytes of its output a failure prints.
const shownOutput = 16 << 10

var (
	// routineLine matches the lines of go test about what did not fail.
	routineLine = regexp.MustCompile(`(?m)^(=== (RUN|PAUSE|CONT|NAME)| *--- (PASS|SKIP)|ok  \t).*\n`)
	// loggedLine matches the lines of the default logger.
	loggedLine = regexp.MustCompile(`(?m)^\d{4}/\d\d/\d\d \d\d:\d\d:\d\d .*\n`)
)

// excerpt returns the part of a log that is most likely to explain its failure. A
// hosted CI keeps only what is printed.
func excerpt(log string) string {
	content, err := os.ReadFile(log)
	if err != nil {
		return err.Error()
	}
	text := routineLine.ReplaceAllString(string(content), "")
	if len(text) > shownOutput {
		// The logs of tests that passed would displace the failure.
		text = loggedLine.ReplaceAllString(text, "")
	}
	return shortened(text)
}

// shortened returns the start and the end of a long text.
func shortened(text string) string {
	if len(text) <= shownOutput {
		return text
	}
	return text[:shownOutput/2] + "\n[...]\n" + text[len(text)-shownOutput/2:]
}

// clock formats a duration as hours, minutes and seconds.
func clock(d time.Duration) string {
	seconds := int(d.Seconds())
	return fmt.Sprintf("%d:%02d:%02d", seconds/3600, seconds/60%60, seconds%60)
}

func printFailure(out io.Writer, res result) {
	fmt.Fprintf(out, "FAILED: %s: %s\n", res.Name, res.Failure)
	fmt.Fprintf(out, "  its output:   %s\n", res.Log)
	fmt.Fprintf(out, "  to repeat it: %s\n", res.Repeat)
}

// printVerdict prints the failures and the counts, and returns the number of failures.
func printVerdict(out io.Writer, results []result, leftOut int) (failed int) {
	for _, res := range results {
		if res.Failure != "" {
			failed++
			printFailure(out, res)
		}
	}
	fmt.Fprintf(out, "checks: %d passed, %d failed, %d skipped\n", len(results)-failed, failed, leftOut)
	return failed
}

// printLeftOut prints the name of each check that got no verdict, by reason.
func printLeftOut(out io.Writer, leftOut []omission) {
	var reasons []string
	names := map[string][]string{}
	for _, o := range leftOut {
		if names[o.reason] == nil {
			reasons = append(reasons, o.reason)
		}
		names[o.reason] = append(names[o.reason], o.name)
	}

	for _, reason := range reasons {
		fmt.Fprintf(out, "\nLeft out, because %s (%d):\n", reason, len(names[reason]))
		printWrapped(out, names[reason])
	}
	if reasons != nil {
		fmt.Fprintln(out)
	}
}

// printWrapped prints words in indented lines.
func printWrapped(out io.Writer, words []string) {
	const width = 120
	var line strings.Builder
	for _, word := range words {
		if line.Len() > 0 && line.Len()+len(word) >= width {
			fmt.Fprintln(out, "", line.String())
			line.Reset()
		}
		line.WriteString(" " + word)
	}
	fmt.Fprintln(out, "", line.String())
}
