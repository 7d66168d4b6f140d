package smt

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"os/exec"
	"slices"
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
	// Recalled counts the answers, of any kind, that an earlier replay has saved.
	Recalled int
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

// cvc5Flags returns the flags for a replay with a limit for each query.
func cvc5Flags(limit int) []string {
	return []string{
		"--lang=smt2", "--incremental",
		// Only the verifier's triggers give instances, as in Z3.
		"--user-pat=strict",
		// Substituting equations would remove the terms that the triggers match.
		"--simplification=none",
		fmt.Sprint("--rlimit-per=", limit),
	}
}

// runCVC5 returns what cvc5 prints for a script. Each script gets its own
// process, as it did with Z3.
func runCVC5(ctx context.Context, text []byte, flags []string) ([]byte, error) {
	cmd := exec.CommandContext(ctx, "cvc5", flags...)
	cmd.Stdin = bytes.NewReader(text)
	// cvc5 also prints warnings about problems from which it recovers. They are no answers.
	var warnings bytes.Buffer
	cmd.Stderr = &warnings
	output, err := cmd.Output()
	if err != nil {
		output = append(output, warnings.Bytes()...)
		const shown = 500 // the answers come first, and the complaint last
		return nil, fmt.Errorf("%w: %s", err, bytes.TrimSpace(output[max(0, len(output)-shown):]))
	}
	return output, nil
}

// opinionOf reads the output of cvc5, which must be one answer for each query.
func opinionOf(output []byte, queries []int) (Opinion, error) {
	answers := strings.FieldsFunc(string(output), func(r rune) bool { return r == '\n' || r == '\r' })
	for _, answer := range answers {
		if a := Answer(answer); a != Unsat && a != Sat && a != Unknown {
			return Opinion{}, fmt.Errorf("unexpected output: %s", answer)
		}
	}
	if len(answers) != len(queries) {
		return Opinion{}, fmt.Errorf("%d answers to %d queries", len(answers), len(queries))
	}
	var o Opinion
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
	return o, nil
}

// add adds the answers to other queries.
func (o *Opinion) add(other Opinion) {
	o.Confirmed += other.Confirmed
	o.Recalled += other.Recalled
	o.Unanswered = append(o.Unanswered, other.Unanswered...)
	o.Contradicted = append(o.Contradicted, other.Contradicted...)
	// Scripts end in any order.
	slices.Sort(o.Unanswered)
	slices.Sort(o.Contradicted)
}
