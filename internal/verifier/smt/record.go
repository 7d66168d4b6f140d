package smt

import (
	"context"
	"fmt"
	"io"
)

// The lines that give a record its structure. All other lines are declarations,
// assertions, pushes and pops.
const (
	// beginScript is the first line of each script.
	beginScript = "(set-logic UFNIA)"
	// query stands where Z3 has answered unsat.
	query = "(check-sat)"
	// endScript is the last line of each script.
	endScript = "(reset)"
)

type recordKey struct{}

// WithRecord returns a context in which each solver, when it is closed, writes
// its queries to w as a script in standard SMT-LIB. Solvers must not be closed
// concurrently.
//
// A script has only the queries that Z3 has answered with unsat, because no
// proof rests on another answer. The writer travels in the context so that the
// record misses no solver, whoever starts it.
func WithRecord(ctx context.Context, w io.Writer) context.Context {
	return context.WithValue(ctx, recordKey{}, w)
}

// record collects the script of one solver. A nil record collects nothing.
type record struct {
	to   io.Writer
	text []byte
	// needed is the length of the text up to the end of its last query.
	needed int
	// scopes has the length of the text before each open scope.
	scopes []int
}

func newRecord(ctx context.Context) *record {
	to, ok := ctx.Value(recordKey{}).(io.Writer)
	if !ok {
		return nil
	}
	return &record{to: to, text: []byte(beginScript + "\n")}
}

func (r *record) add(command string) {
	if r != nil {
		r.text = append(r.text, command+"\n"...)
	}
}

func (r *record) unsat() {
	if r != nil {
		r.add(query)
		r.needed = len(r.text)
	}
}

func (r *record) push() {
	if r != nil {
		r.scopes = append(r.scopes, len(r.text))
		r.add("(push 1)")
	}
}

func (r *record) popTo(scope int) {
	if r == nil {
		return
	}
	if begin := r.scopes[scope]; begin >= r.needed {
		// The scope has no query, so another solver need not read it.
		r.text = r.text[:begin]
	} else {
		r.add(fmt.Sprintf("(pop %d)", len(r.scopes)-scope))
	}
	r.scopes = r.scopes[:scope]
}

// write writes the script, unless it has no query.
func (r *record) write() error {
	if r == nil || r.needed == 0 {
		return nil
	}
	_, err := r.to.Write(append(r.text[:r.needed], endScript+"\n"...))
	return err
}
