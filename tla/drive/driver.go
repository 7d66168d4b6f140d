package drive

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"math/rand/v2"
	"os"
	"path/filepath"
	"reflect"
	"slices"
	"strings"
	"testing"

	"github.com/tenet-go/tenet/tla"
)

// Actions maps the names of a spec's actions to Go functions. A function takes
// the system, then the action's arguments as value.Value.Decode converts them,
// and returns an error or nothing. A method expression such as (*Queue).Push has
// this form. An untyped nil excludes the action from the test.
type Actions map[string]any

// Driver connects a spec to a system of type S. An error or panic of one of its
// functions is a [Failure].
type Driver[S any] struct {
	// Config is the path of a TLC configuration. The spec has the same name,
	// with the extension .tla. For other layouts, set Model instead.
	Config string
	Model  *tla.Model

	// New returns a system in an initial state. It is called for each path.
	New func() (S, error)
	// Close, if set, releases the system after each path, even a failed one.
	Close func(S) error
	// Actions has a function for each action.
	Actions Actions
	// State projects the system to a struct or map that value.StateOf converts.
	// It may omit variables, but always the same ones: see [Result.Omitted].
	State func(S) (any, error)

	// MaxStates is the size of the largest model whose edges are all covered. A
	// larger model gets random walks. The default is 10,000.
	MaxStates int
	// MaxSteps is the length of a path. A path is longer only to reach an edge
	// that is farther from the initial state. The default is 100.
	MaxSteps int
	// Walks is the number of random walks. The default is 200.
	Walks int
	// Seed selects the random walks.
	Seed uint64
	// Attempts is how often in a row the driver tries in vain to observe another
	// outcome of a nondeterministic call, or to reach a call. The default is 20.
	Attempts int
}

// Check runs the paths until one fails. The error is a *[Failure] if the system
// does not conform. Other errors are about the driver, the spec or the context.
// A caller should also check [Result.Err].
func (d Driver[S]) Check(ctx context.Context) (*Result, error) {
	r, err := d.runner(ctx, func(string, ...any) {})
	if err != nil {
		return nil, err
	}
	return r.check()
}

// Test is like [Driver.Check], but logs the result, and fails the test for any
// error, including [Result.Err].
func (d Driver[S]) Test(t testing.TB) *Result {
	t.Helper()
	result, err := d.mustRunner(t).check()
	if err != nil {
		t.Fatal(err)
	}
	t.Log(result)
	if err := result.Err(); err != nil {
		t.Fatal(err)
	}
	return result
}

// Replay runs one path, written as a [Failure] prints it. It fails the test if
// the system does not conform, or if the spec does not enable a step.
func (d Driver[S]) Replay(t testing.TB, path ...string) {
	t.Helper()
	if err := d.mustRunner(t).replay(path); err != nil {
		t.Fatal(err)
	}
}

// Fuzz runs one path for each input of the fuzzer, whose bytes choose among the
// enabled actions and their arguments. It adds eight random inputs to the seed
// corpus. It does not report actions that were not reached.
func (d Driver[S]) Fuzz(f *testing.F) {
	f.Helper()
	r := d.mustRunner(f)
	random := rand.New(rand.NewPCG(d.Seed, 0))
	for range 8 {
		input := make([]byte, 2*r.MaxSteps)
		for i := range input {
			input[i] = byte(random.Uint32())
		}
		f.Add(input)
	}
	f.Fuzz(func(t *testing.T, input []byte) {
		r.ctx, r.logf = t.Context(), t.Logf
		if err := errors.Join(r.shrink(r.fuzz(input)), (&Result{Unmapped: r.graph.unmapped()}).Err()); err != nil {
			t.Fatal(err)
		}
	})
}

func (d Driver[S]) mustRunner(t testing.TB) *runner[S] {
	t.Helper()
	r, err := d.runner(t.Context(), t.Logf)
	if err != nil {
		t.Fatal(err)
	}
	return r
}

// runner validates the driver, and loads its model.
func (d Driver[S]) runner(ctx context.Context, logf func(string, ...any)) (_ *runner[S], err error) {
	var errs []error
	if (d.Config == "") == (d.Model == nil) {
		errs = append(errs, errors.New("set either Config or Model"))
	}
	if d.New == nil || d.State == nil {
		errs = append(errs, errors.New("set New and State"))
	}
	if !slices.ContainsFunc(slices.Collect(maps.Values(d.Actions)), func(f any) bool { return f != nil }) {
		errs = append(errs, errors.New("no action has a function: add one to Actions"))
	}
	if min(d.MaxStates, d.MaxSteps, d.Walks, d.Attempts) < 0 {
		errs = append(errs, errors.New("a limit is negative: use 0 for the default of MaxStates, MaxSteps, Walks or Attempts"))
	}
	if errs != nil {
		return nil, fmt.Errorf("invalid driver: %w", errors.Join(errs...))
	}
	d.MaxStates, d.MaxSteps = cmp.Or(d.MaxStates, 10_000), cmp.Or(d.MaxSteps, 100)
	d.Walks, d.Attempts = cmp.Or(d.Walks, 200), cmp.Or(d.Attempts, 20)
	if d.Model == nil {
		if d.Model, err = tla.Load(os.DirFS(filepath.Dir(d.Config)), filepath.Base(d.Config)); err != nil {
			return nil, fmt.Errorf("loading %s: %w", d.Config, err)
		}
	}
	g, err := newGraph(d.Model.Program, d.Actions, d.Seed)
	if err != nil {
		return nil, err
	}
	for _, name := range slices.Sorted(maps.Keys(d.Actions)) {
		if f := d.Actions[name]; f != nil {
			errs = append(errs, checkSignature(name, reflect.ValueOf(f), reflect.TypeFor[S](), g.labeler.Arity[name]))
		}
	}
	return &runner[S]{Driver: d, ctx: ctx, logf: logf, graph: g, result: Result{Calls: map[string]int{}}}, errors.Join(errs...)
}

func checkSignature(name string, f reflect.Value, system reflect.Type, arity int) error {
	t := f.Type()
	if t.Kind() == reflect.Func && f.IsNil() {
		return fmt.Errorf("the function for %s is nil: use an untyped nil to exclude the action", name)
	}
	if t.Kind() == reflect.Func && !t.IsVariadic() && t.NumIn() == 1+arity && system.AssignableTo(t.In(0)) &&
		(t.NumOut() == 0 || t.NumOut() == 1 && t.Out(0) == reflect.TypeFor[error]()) {
		return nil
	}
	return fmt.Errorf("the function for %s has type %v: use func(%v%s), with no result or an error", name, t, system, strings.Repeat(", argument", arity))
}
