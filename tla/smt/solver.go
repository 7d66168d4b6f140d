package smt

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"time"
)

// SolverVariable is the environment variable with the path of a solver.
const SolverVariable = "SMT_SOLVER"

// ErrUnavailable is wrapped by the errors of FindSolver. They say how to get a
// solver.
var ErrUnavailable = errors.New("there is no SMT solver")

// limit is how long a solver may think about one query.
const limit = time.Minute

// Solver is an installed Z3 or cvc5.
type Solver struct{ path string }

// FindSolver finds the solver that $SMT_SOLVER names or, if that is not set, z3
// or cvc5 in the path.
func FindSolver() (*Solver, error) {
	if path := os.Getenv(SolverVariable); path != "" {
		found, err := exec.LookPath(path)
		if err != nil {
			return nil, fmt.Errorf("%w: $%s names %s, which is no program (%w)", ErrUnavailable, SolverVariable, path, err)
		}
		return &Solver{found}, nil
	}
	for _, name := range []string{"z3", "cvc5"} {
		if path, err := exec.LookPath(name); err == nil {
			return &Solver{path}, nil
		}
	}
	return nil, fmt.Errorf("%w: put z3 or cvc5 in the path, or let $%s name one of them; pip install z3-solver installs the command z3", ErrUnavailable, SolverVariable)
}

// NewSolver returns the solver with this name or path. If its file name contains
// "cvc5", it is run as cvc5, and otherwise as Z3.
func NewSolver(name string) (*Solver, error) {
	path, err := exec.LookPath(name)
	if err != nil {
		return nil, fmt.Errorf("%w: %s is no program; install it, as with apt-get install z3 cvc5, or pip install z3-solver", ErrUnavailable, name)
	}
	return &Solver{path}, nil
}

// String returns the solver's path.
func (s *Solver) String() string { return s.path }

// Ask asks the solver some queries about a theory, and returns an answer to
// each. The answer is Unknown if the solver has given up, or has thought for a
// minute.
func (s *Solver) Ask(ctx context.Context, th *Theory, queries ...Query) ([]Answer, error) {
	answers := make([]Answer, len(queries))
	for _, few := range []bool{false, true} { // cvc5 needs other options to find examples
		var some []Query
		var at []int
		for i, q := range queries {
			if q.Few == few {
				some, at = append(some, q), append(at, i)
			}
		}
		if len(some) == 0 {
			continue
		}
		found, err := s.run(ctx, th.Script(some...), attempt{limit: limit, finite: few})
		if err != nil {
			return nil, err
		}
		if len(found) != len(some) {
			return nil, fmt.Errorf("%s has given %d answers to %d queries", s, len(found), len(some))
		}
		for i, a := range found {
			answers[at[i]] = a
		}
	}
	return answers, nil
}

// run runs a script and returns the answers that the solver prints.
func (s *Solver) run(ctx context.Context, script string, a attempt) (answers []Answer, err error) {
	out, err := s.output(ctx, script, a)
	for line := range strings.Lines(out) {
		if a := Answer(strings.TrimSpace(line)); a == Sat || a == Unsat || a == Unknown {
			answers = append(answers, a)
		}
	}
	return answers, err
}

// attempt is one way to run a solver.
type attempt struct {
	limit time.Duration // for each query
	seed  int
	// finite prefers a strategy that finds finite models, where there is a choice.
	finite bool
}

// output runs a script and returns what the solver prints, also with an error.
func (s *Solver) output(ctx context.Context, script string, a attempt) (string, error) {
	args := []string{"-in", fmt.Sprintf("-t:%d", a.limit.Milliseconds()), fmt.Sprintf("smt.random_seed=%d", a.seed)}
	if strings.Contains(filepath.Base(s.path), "cvc5") {
		args = []string{"--lang=smt2", "--incremental", fmt.Sprintf("--tlimit-per=%d", a.limit.Milliseconds()), fmt.Sprintf("--seed=%d", a.seed), "--full-saturate-quant"}
		if a.finite {
			args[len(args)-1] = "--finite-model-find"
		}
	}
	cmd := exec.CommandContext(ctx, s.path, args...)
	cmd.Stdin = strings.NewReader(script)
	var complaints bytes.Buffer
	cmd.Stderr = &complaints
	out, err := cmd.Output()
	var before strings.Builder
	for line := range strings.Lines(string(out)) {
		switch {
		case !strings.HasPrefix(line, "(error"):
			before.WriteString(line)
		case strings.Contains(line, "canceled"):
			// Z3's limit can also end a push. Later answers are then about other facts.
			return before.String(), errOverdue
		default:
			return string(out), fmt.Errorf("%s: %s", s, strings.TrimSpace(line))
		}
	}
	if ctx.Err() != nil {
		return string(out), context.Cause(ctx)
	}
	if err != nil {
		return string(out), fmt.Errorf("%s: %w: %s", s, err, strings.TrimSpace(complaints.String()))
	}
	return string(out), nil
}

// decide runs a script that has one query, and returns the answer and what the
// solver prints after it.
func (s *Solver) decide(ctx context.Context, script string, a attempt) (Answer, string, error) {
	ctx, cancel := context.WithTimeoutCause(ctx, 2*a.limit+time.Second, errOverdue)
	defer cancel()
	out, err := s.output(ctx, script, a)
	first, rest, _ := strings.Cut(out, "\n")
	switch answer := Answer(strings.TrimSpace(first)); {
	case errors.Is(err, errOverdue):
		return Unknown, "", nil
	case answer == Unsat || answer == Unknown: // asking for a model is an error then
		return answer, "", nil
	case err == nil && answer != Sat:
		return "", "", fmt.Errorf("%s printed %q, expected sat, unsat or unknown", s, first)
	default:
		return answer, rest, err
	}
}

// errOverdue ends a solver that does not keep to its time limit.
var errOverdue = errors.New("the solver has exceeded its time limit")
