// Package smt asks Z3 whether formulas of package term are satisfiable.
//
// It turns quantified formulas into clauses, and chooses their triggers. Each
// step preserves satisfiability, so an answer of Unsat is about the formulas
// that were asserted.
package smt

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"io"
	"math/big"
	"os"
	"os/exec"
	"strings"
	"time"

	"github.com/tenet-go/tenet/internal/verifier/term"
)

// Answer is the result of a check.
type Answer string

// The answers. Saturated means that the solver has a model of all instances that
// the triggers give; Unknown that it has reached its limit.
const (
	Unsat     Answer = "unsat"
	Sat       Answer = "sat"
	Saturated Answer = "saturated"
	Unknown   Answer = "unknown"
)

// Quantifiers says how a solver treats quantified formulas.
type Quantifiers int

// The treatments, from the weakest to the strongest.
const (
	Ignore Quantifiers = iota
	Triggers
	Models // triggers, and model-based instantiation
)

// Options configure a solver.
type Options struct {
	Quantifiers Quantifiers
	// Limit bounds a check in Z3's units of work, which do not depend on the
	// machine or its load.
	Limit int
	// Timeout bounds it too, unless it is 0: Z3 does not count all of its work.
	Timeout time.Duration
	Seed    int
	// Log receives the script, unless it is nil.
	Log io.Writer
}

// ErrMissing means that Z3 is not installed.
var ErrMissing = errors.New("z3 is not on the PATH; install it, for example with `apt-get install z3` or `brew install z3`")

// Solver is a Z3 process. After an error, all checks answer Unknown, and Close
// returns the error.
type Solver struct {
	options Options
	cmd     *exec.Cmd
	pipe    io.WriteCloser
	in      *bufio.Writer
	out     *bufio.Reader
	err     error
	record  *record

	defined map[any]string // what the solver has been told, and its name there
	order   []any          // the keys of defined
	scopes  []int          // len(order) at each Push
	pending []*term.Term   // definitions that are yet to be asserted
}

// Start starts Z3.
func Start(ctx context.Context, o Options) (*Solver, error) {
	if _, err := exec.LookPath("z3"); err != nil {
		return nil, ErrMissing
	}
	s := &Solver{options: o, cmd: exec.CommandContext(ctx, "z3", "-in", "-memory:4096"), defined: map[any]string{}}
	// Z3 frees and allocates much for each check. Without this, the C library gives
	// the memory back to the system each time, which costs a third of the time.
	s.cmd.Env = append(os.Environ(), "GLIBC_TUNABLES=glibc.malloc.trim_threshold=1073741824:glibc.malloc.mmap_threshold=33554432")
	s.record = newRecord(ctx)
	var err error
	if s.pipe, err = s.cmd.StdinPipe(); err != nil {
		return nil, err
	}
	out, err := s.cmd.StdoutPipe()
	if err != nil {
		return nil, err
	}
	s.in, s.out = bufio.NewWriter(s.pipe), bufio.NewReader(out)
	if o.Log != nil {
		s.in = bufio.NewWriter(io.MultiWriter(s.pipe, o.Log))
	}
	s.control("(set-option :auto_config false)\n(set-option :smt.mbqi %t)", o.Quantifiers == Models)
	s.control("(set-option :smt.random_seed %d)\n(set-option :smt.arith.solver 2)", o.Seed)
	s.control("(set-option :smt.qi.eager_threshold 10)\n(set-option :smt.qi.lazy_threshold 20)")
	s.Push() // selects the incremental solver
	return s, s.cmd.Start()
}

// Close ends the process.
func (s *Solver) Close() error {
	s.ask("") // reads the errors of the last commands
	return errors.Join(s.err, s.pipe.Close(), s.cmd.Wait(), s.record.write())
}

// send sends a declaration or an assertion, and records it.
func (s *Solver) send(format string, args ...any) {
	command := fmt.Sprintf(format, args...)
	fmt.Fprintln(s.in, command)
	s.record.add(command)
}

// control sends a command without recording it.
func (s *Solver) control(format string, args ...any) { fmt.Fprintf(s.in, format+"\n", args...) }

// ask sends a command and returns the response. An error in any earlier command
// shows up here.
func (s *Solver) ask(command string) string {
	if s.err != nil {
		return ""
	}
	s.control("%s\n(echo \"end\")", command)
	s.err = s.in.Flush()
	var response string
	for s.err == nil {
		var line string
		if line, s.err = s.out.ReadString('\n'); strings.TrimSpace(line) == "end" {
			break
		}
		response += line
	}
	if strings.Contains(response, "(error") {
		s.err = fmt.Errorf("z3: %s", response)
		return ""
	}
	return strings.TrimSpace(response)
}

// Push opens a scope, and returns what PopTo needs to close it.
func (s *Solver) Push() int {
	s.control("(push)")
	s.record.push()
	s.scopes = append(s.scopes, len(s.order))
	return len(s.scopes) - 1
}

// PopTo takes back what was asserted since a Push.
func (s *Solver) PopTo(scope int) {
	s.control("(pop %d)", len(s.scopes)-scope)
	s.record.popTo(scope)
	for _, key := range s.order[s.scopes[scope]:] {
		delete(s.defined, key)
	}
	s.order, s.scopes = s.order[:s.scopes[scope]], s.scopes[:scope]
}

// define notes a key, and reports whether it is new.
func (s *Solver) define(key any, name string) bool {
	if _, known := s.defined[key]; known {
		return false
	}
	s.defined[key], s.order = name, append(s.order, key)
	return true
}

// Assert adds a formula. It holds for all values of its free variables.
func (s *Solver) Assert(t *term.Term) {
	s.pending = append(s.pending, term.Bind(t, term.Vars(t.Free)...))
	for len(s.pending) > 0 {
		next := s.pending[0]
		s.pending = s.pending[1:]
		s.assertClosed(next)
	}
}

// AssertOpaque adds a formula without the meaning of its quantified parts, which
// are mere Boolean constants to the solver.
func (s *Solver) AssertOpaque(t *term.Term) {
	s.send("(assert %s)", s.print(term.Bind(t, term.Vars(t.Free)...)))
}

// Check reports whether the assertions are satisfiable.
func (s *Solver) Check() Answer { return s.CheckWithin(s.options.Limit) }

// CheckWithin is Check with another limit.
func (s *Solver) CheckWithin(limit int) Answer {
	// The limit also counts for the other commands, so it is set only here.
	s.control("(set-option :rlimit %d)\n(set-option :timeout %d)", limit, s.options.Timeout.Milliseconds())
	answer := Answer(s.ask("(check-sat)\n(set-option :rlimit 0)\n(set-option :timeout 0)"))
	if answer == Unsat {
		s.record.unsat()
	}
	switch {
	case answer == Sat || answer == Unsat:
		return answer
	case strings.Contains(s.ask("(get-info :reason-unknown)"), "incomplete"):
		return Saturated
	}
	return Unknown
}

// Model returns the constant that each term without variables is in the model of
// the last check, which answered Sat or Saturated.
func (s *Solver) Model() (value func(*term.Term) *term.Term) {
	known := map[*term.Term]*term.Term{}
	value = func(t *term.Term) *term.Term {
		switch {
		case known[t] != nil:
		case t.Op == term.OpIte && value(t.Args[0]) == term.True:
			known[t] = value(t.Args[1])
		case t.Op == term.OpIte:
			known[t] = value(t.Args[2])
		case t.Op == term.OpForall:
			known[t] = term.Bool(s.defined[t] != "" && s.ask("(eval "+s.defined[t]+" :completion true)") == "true")
		default:
			known[t] = s.applied(t.Map(value))
		}
		return known[t]
	}
	return value
}

// applied returns the value of a constant, or of a function for constants.
func (s *Solver) applied(t *term.Term) *term.Term {
	if t.Op != term.OpApply {
		return t
	}
	var text string
	if name, declared := s.defined[t.Func]; declared {
		var args []string
		for _, a := range t.Args {
			args = append(args, number(a.Num))
		}
		text = s.ask(fmt.Sprintf("(eval %s :completion true)", call(name, args...)))
	}
	if t.Bool {
		return term.Bool(text == "true")
	}
	n, ok := new(big.Int).SetString(strings.NewReplacer("(", "", ")", "", " ", "").Replace(text), 10)
	if !ok || t.Range.Has(term.Big(n)) != term.True {
		// The assertions say nothing about t.
		n = new(big.Int)
		if t.Range.Has(term.Big(n)) != term.True {
			n = t.Range.Lo
		}
	}
	return term.Big(n)
}
