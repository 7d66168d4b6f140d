package drive

import (
	"context"
	"errors"
	"fmt"
	"reflect"
	"runtime/debug"
	"slices"
	"strings"
	"time"

	"github.com/tenet-go/tenet/tla/value"
)

// runner runs paths on fresh systems.
type runner[S any] struct {
	Driver[S]
	ctx    context.Context
	logf   func(format string, args ...any)
	logged time.Time
	graph  *graph
	result Result
}

// chooser returns the next call of a path, or nil to end it. last is the edge
// that the system took, and calls are the enabled calls after it.
type chooser func(last *outcome, calls []*call) *call

// run runs one path on a fresh system.
func (r *runner[S]) run(choose chooser) (err error) {
	r.progress()
	r.result.Paths++
	p := &path{logf: r.logf}
	var system S
	if err := p.guard("New", func() (err error) { system, err = r.New(); return err }); err != nil {
		return err
	}
	if r.Close != nil {
		defer func() {
			if failed := p.guard("Close", func() error { return r.Close(system) }); err == nil {
				err = failed
			}
		}()
	}
	for r.ctx.Err() == nil {
		o, err := r.observe(p, system)
		if err != nil {
			return err
		}
		if !o.observed && o.inside {
			o.observed, o.call.failures = true, 0
		}
		if !o.inside {
			return nil
		}
		calls, err := r.graph.calls(o.to)
		if err != nil {
			return errors.Join(r.ctx.Err(), fmt.Errorf("evaluating the spec after the path %q: %w", p.labels(), err))
		}
		c := choose(o, calls)
		if c == nil {
			return nil
		}
		if err := r.step(p, system, c); err != nil {
			return err
		}
	}
	return r.ctx.Err()
}

// step calls the function of an action.
func (r *runner[S]) step(p *path, system S, c *call) error {
	f := reflect.ValueOf(r.Actions[c.action])
	in := []reflect.Value{reflect.ValueOf(&system).Elem()}
	p.calls = append(p.calls, c)
	for i, arg := range c.args.Elements() {
		target := reflect.New(f.Type().In(i + 1))
		if err := p.guard(c.action, func() error {
			if err := arg.Decode(target.Interface()); err != nil {
				return fmt.Errorf("argument %d: %w", i+1, err)
			}
			return nil
		}); err != nil {
			return err
		}
		in = append(in, target.Elem())
	}
	r.result.Steps++
	r.result.Calls[c.action]++
	return p.guard(c.action, func() error {
		if out := f.Call(in); len(out) > 0 && !out[0].IsNil() {
			return out[0].Interface().(error)
		}
		return nil
	})
}

// observe returns the outcome of the last call that has the system's state.
func (r *runner[S]) observe(p *path, system S) (*outcome, error) {
	var state value.State
	if err := p.guard("State", func() error {
		x, err := r.State(system)
		if err == nil {
			state, err = value.StateOf(x)
		}
		return err
	}); err != nil {
		return nil, err
	}
	g := r.graph
	if g.start == nil {
		if err := g.project(state.Names()); err != nil {
			return nil, err
		}
	}
	if !slices.Equal(state.Names(), g.projected) {
		return nil, p.fail("State", fmt.Errorf("it returned the variables %v, but %v before", state.Names(), g.projected))
	}
	last := g.start
	if len(p.calls) > 0 {
		last = p.calls[len(p.calls)-1]
	}
	i, ok := slices.BinarySearchFunc(last.outcomes, state.Record(), func(o *outcome, view value.Value) int { return value.Compare(o.view, view) })
	if !ok {
		f := p.fail("", nil)
		f.compare(state, last.outcomes)
		return nil, f
	}
	return last.outcomes[i], nil
}

func (r *runner[S]) progress() {
	if r.logged.IsZero() {
		r.logged = time.Now()
	} else if time.Since(r.logged) > 10*time.Second {
		r.logged = time.Now()
		r.logf("%d paths and %d steps so far", r.result.Paths, r.result.Steps)
	}
}

// path has the calls that were made on one system.
type path struct {
	calls []*call
	logf  func(format string, args ...any)
}

func (p *path) labels() []string {
	labels := make([]string, len(p.calls))
	for i, c := range p.calls {
		labels[i] = c.String()
	}
	return labels
}

func (p *path) fail(function string, err error) *Failure {
	return &Failure{Path: p.labels(), Function: function, Err: err, calls: p.calls}
}

// guard calls a function of the user, and returns its error or panic as a
// *Failure.
func (p *path) guard(name string, f func() error) (err error) {
	returned := false
	defer func() {
		if reason := recover(); reason != nil {
			failure := p.fail(name, fmt.Errorf("panic: %v", reason))
			failure.Stack = userFrames(string(debug.Stack()))
			err = failure
		} else if !returned { // runtime.Goexit, which cannot be stopped
			p.logf("%v", p.fail(name, errors.New("it ended the test: return an error instead to get a shrunk path")))
		}
	}()
	err = f()
	if returned = true; err != nil {
		return p.fail(name, err)
	}
	return nil
}

// userFrames returns the frames between a panic and this package.
func userFrames(stack string) string {
	if _, rest, ok := strings.Cut(stack, "\npanic("); ok {
		if lines := strings.SplitN(rest, "\n", 3); len(lines) == 3 {
			stack = lines[2]
		}
	}
	stack, _, _ = strings.Cut(stack, "\nreflect.Value.call(")
	stack, _, _ = strings.Cut(stack, "\n"+reflect.TypeFor[path]().PkgPath()+".(*")
	return stack
}
