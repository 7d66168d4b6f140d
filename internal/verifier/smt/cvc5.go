package smt

import (
	"bufio"
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"os/exec"
	"strings"
)

// ErrNoCVC5 means that cvc5 is not installed.
var ErrNoCVC5 = errors.New("cvc5 is not on the PATH; install it with `apt-get install cvc5`, or from https://github.com/cvc5/cvc5/releases")

// DefaultCVC5Limit bounds a query in cvc5's units of work, which do not depend
// on the machine or its load. It is about 10 seconds of work.
const DefaultCVC5Limit = 300_000

// minConfirmed is the percentage of queries that cvc5 must confirm. Without it,
// a solver that gives up on everything would pass.
const minConfirmed = 90

// Opinion has cvc5's answers to queries that Z3 has answered with unsat. It
// names a query by its line in the record, counted from 1.
type Opinion struct {
	// Confirmed counts the queries that are unsatisfiable for cvc5 too.
	Confirmed int
	// Unanswered has the queries on which cvc5 gave up, and Contradicted those
	// that it found satisfiable.
	Unanswered, Contradicted []int
}

func (o Opinion) queries() int { return o.Confirmed + len(o.Unanswered) + len(o.Contradicted) }

func (o Opinion) String() string {
	return fmt.Sprintf("confirmed %d of %d queries, left %d unanswered, and contradicted %d",
		o.Confirmed, o.queries(), len(o.Unanswered), len(o.Contradicted))
}

// Objection returns why the opinion does not support the proof, or "".
func (o Opinion) Objection() string {
	switch {
	case len(o.Contradicted) > 0:
		return fmt.Sprintf("cvc5 answers sat where Z3 answered unsat, first in line %d of the queries", o.Contradicted[0])
	case o.queries() == 0:
		return "there are no queries, so cvc5 has confirmed nothing"
	case 100*o.Confirmed < minConfirmed*o.queries():
		return fmt.Sprintf("cvc5 has confirmed less than %d%% of the queries; try a higher -cvc5-limit", minConfirmed)
	}
	return ""
}

// CVC5Version returns the version of the installed cvc5, such as "1.0.3".
func CVC5Version(ctx context.Context) (string, error) {
	if _, err := exec.LookPath("cvc5"); err != nil {
		return "", ErrNoCVC5
	}
	output, err := exec.CommandContext(ctx, "cvc5", "--version").Output()
	if err != nil {
		return "", fmt.Errorf("cvc5 --version: %w", err)
	}
	// The text around the number differs between releases.
	for word := range strings.FieldsSeq(string(output)) {
		if '0' <= word[0] && word[0] <= '9' {
			return word, nil
		}
	}
	return "", fmt.Errorf("cvc5 --version prints no version: %q", output)
}

// Replay says how cvc5 replays a record.
type Replay struct {
	// Limit bounds each query.
	Limit int
	// Every is 1 for all queries, and n for a sample of every nth query.
	Every int
}

// AskCVC5 replays a record that was written through [WithRecord]. It returns an
// error if cvc5 reports one, or skips a query.
func AskCVC5(ctx context.Context, record io.Reader, r Replay) (Opinion, error) {
	var (
		opinion Opinion
		script  bytes.Buffer
		queries []int // the lines of the script's queries
		seen    int   // the queries so far, in the sample or not
	)
	in := bufio.NewReader(record)
	for number := 1; ; number++ {
		line, err := in.ReadString('\n')
		if errors.Is(err, io.EOF) && line == "" && script.Len() == 0 {
			return opinion, nil
		}
		if err != nil {
			return opinion, fmt.Errorf("the queries break off in line %d: %w", number, err)
		}
		switch line {
		case query + "\n":
			if seen%r.Every == 0 {
				script.WriteString(line)
				queries = append(queries, number)
			}
			seen++
		case endScript + "\n":
			if err := opinion.ask(ctx, &script, queries, r.Limit); err != nil {
				return opinion, fmt.Errorf("cvc5, in the script that ends in line %d of the queries: %w", number, err)
			}
			script.Reset()
			queries = nil
		default:
			script.WriteString(line)
		}
	}
}

// runCVC5 returns the lines that cvc5 prints for a script.
func runCVC5(ctx context.Context, script io.Reader, limit int) ([]string, error) {
	cmd := exec.CommandContext(ctx, "cvc5", "--lang=smt2", "--incremental",
		// Only the verifier's triggers give instances, as in Z3.
		"--user-pat=strict",
		// Substituting equations would remove the terms that the triggers match.
		"--simplification=none",
		fmt.Sprint("--rlimit-per=", limit))
	cmd.Stdin = script
	output, err := cmd.CombinedOutput()
	if err != nil {
		const shown = 500 // the answers come first, and the complaint last
		return nil, fmt.Errorf("%w: %s", err, bytes.TrimSpace(output[max(0, len(output)-shown):]))
	}
	return strings.FieldsFunc(string(output), func(r rune) bool { return r == '\n' || r == '\r' }), nil
}

// ask adds cvc5's answers to the queries of one script. Each script gets its
// own process, as it did with Z3.
func (o *Opinion) ask(ctx context.Context, script io.Reader, queries []int, limit int) error {
	if len(queries) == 0 {
		return nil
	}
	answers, err := runCVC5(ctx, script, limit)
	if err != nil {
		return err
	}
	for _, answer := range answers {
		if a := Answer(answer); a != Unsat && a != Sat && a != Unknown {
			return fmt.Errorf("unexpected output: %s", answer)
		}
	}
	if len(answers) != len(queries) {
		return fmt.Errorf("%d answers to %d queries", len(answers), len(queries))
	}
	for i, line := range queries {
		switch Answer(answers[i]) {
		case Unsat:
			o.Confirmed++
		case Sat:
			o.Contradicted = append(o.Contradicted, line)
		default:
			o.Unanswered = append(o.Unanswered, line)
		}
	}
	return nil
}
