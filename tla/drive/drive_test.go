package drive_test

import (
	"context"
	"errors"
	"fmt"
	"runtime"
	"testing"
	"testing/fstest"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/tla"
	"github.com/tenet-go/tenet/tla/drive"
)

func load(t testing.TB, body, config string) *tla.Model {
	model, err := tla.Load(fstest.MapFS{
		"M.tla": {Data: []byte("---- MODULE M ----\nEXTENDS Integers, Sequences\n" + body + "\n====")},
		"M.cfg": {Data: []byte("INIT Init NEXT Next " + config)},
	}, "M.cfg")
	require.NoError(t, err)
	return model
}

type item struct{ N int }

type queue struct{ Items []item }

func (q *queue) push(x item) { q.Items = append(q.Items, x) }

func (q *queue) pop(want int) error {
	if got := q.Items[0].N; got != want {
		return fmt.Errorf("popped %d", got)
	}
	q.Items = q.Items[1:]
	return nil
}

// queueDriver has 15 states and 28 edges. The argument of Pop depends on the
// state, and has no value if the queue is empty.
func queueDriver(t testing.TB) drive.Driver[*queue] {
	return drive.Driver[*queue]{
		Model: load(t, `VARIABLE items
Init == items = <<>>
Push(x) == items' = Append(items, x)
Pop(n) == items # <<>> /\ items' = Tail(items)
Next == Pop(Head(items).n) \/ \E n \in 1..2 : Push([n |-> n])
Short == Len(items) <= 3`, "CONSTRAINT Short"),
		New:     func() (*queue, error) { return &queue{}, nil },
		Actions: drive.Actions{"Push": (*queue).push, "Pop": (*queue).pop},
		State:   func(q *queue) (any, error) { return q, nil },
	}
}

func TestCoversEveryEdge(t *testing.T) {
	for maxSteps, maxPaths := range map[int]int{1: 29, 5: 16, 100: 2} {
		d, edges, open := queueDriver(t), map[string]bool{}, 0
		d.MaxSteps, d.MaxStates = maxSteps, 15
		d.New = func() (*queue, error) { open++; return &queue{}, nil }
		d.Close = func(*queue) error { open--; return nil }
		d.Actions["Push"] = func(q *queue, x item) { edges[fmt.Sprint(q, x)] = true; q.push(x) }
		d.Actions["Pop"] = func(q *queue, n int) error { edges[fmt.Sprint(q)] = true; return q.pop(n) }
		r := d.Test(t)
		require.Equal(t, []int{15, 28, 28, 28, 0}, []int{r.States, r.Edges, r.Covered, len(edges), open})
		require.LessOrEqual(t, r.Paths, maxPaths)
	}
}

func TestFailuresAreShrunk(t *testing.T) {
	for want, bug := range map[string]func(*queue) error{
		"differs from the spec at step 3, Push([n |-> 2]):\n  items[3].n is 9, the spec has 2": func(q *queue) error { q.Items[2].N = 9; return nil },
		"Push failed at step 3, Push([n |-> 2]): full":                                         func(*queue) error { return errors.New("full") },
		"panic: oops\ngithub.com/tenet-go/tenet/tla/drive_test.":                               func(*queue) error { panic("oops") },
	} {
		for _, maxStates := range []int{14, 15} { // random walks, and every edge
			d := queueDriver(t)
			d.MaxStates = maxStates
			d.Actions["Push"] = func(q *queue, x item) error {
				if q.push(x); len(q.Items) == 3 && q.Items[0].N == 2 && x.N == 2 {
					return bug(q)
				}
				return nil
			}
			_, err := d.Check(t.Context())
			var f *drive.Failure
			require.ErrorAs(t, err, &f)
			require.ErrorContains(t, f, want)
			require.Greater(t, f.Original, 3)
			require.False(t, f.Flaky)
			require.Contains(t, output(t, func(t testing.TB) { d.Replay(t, f.Path...) }), want)
			queueDriver(t).Replay(t, f.Path...)
		}
	}
}

// recorder collects the output of a test.
type recorder struct {
	testing.TB
	text string
}

func (r *recorder) Logf(format string, args ...any) { r.text += fmt.Sprintf(format, args...) }
func (r *recorder) Fatal(args ...any)               { r.text += fmt.Sprint(args...); runtime.Goexit() }

func output(t *testing.T, test func(testing.TB)) string {
	r, done := &recorder{TB: t}, make(chan struct{})
	go func() { defer close(done); test(r) }()
	<-done
	return r.text
}

func TestReports(t *testing.T) {
	type driver = drive.Driver[*queue]
	state := func(x any) func(*driver) {
		return func(d *driver) { d.State = func(*queue) (any, error) { return x, nil } }
	}
	for want, change := range map[string]func(*driver){
		"set either Config or Model":           func(d *driver) { d.Model = nil },
		"no action has a function":             func(d *driver) { d.Actions = drive.Actions{"Push": nil, "Pop": nil} },
		"a limit is negative":                  func(d *driver) { d.Walks = -1 },
		"no action Psh (Push?)":                func(d *driver) { d.Actions["Psh"] = nil },
		"func(*drive_test.queue, argument)":    func(d *driver) { d.Actions["Pop"] = func(*queue) {} },
		"argument 1: 1 does not fit":           func(d *driver) { d.Actions["Pop"] = func(*queue, string) {} },
		"no function for Pop":                  func(d *driver) { delete(d.Actions, "Pop") },
		"never reached Pop":                    func(d *driver) { d.Actions["Push"] = nil },
		"New failed in the initial state: no":  func(d *driver) { d.New = func() (*queue, error) { return nil, errors.New("no") } },
		"Close failed in the initial state":    func(d *driver) { d.Close = func(*queue) error { panic("no") } },
		"Pop(1): it ended the test":            func(d *driver) { d.Actions["Pop"] = func(*queue, int) { runtime.Goexit() } },
		"n, which is not a variable":           state(item{}),
		"returns no variable":                  state(struct{}{}),
		"in the initial state:\n  items is 1,": state(map[string]int{"items": 1}),
		"did not fail in the same way": func(d *driver) {
			fault := errors.New("once")
			d.Actions["Push"] = func(q *queue, x item) (err error) { q.push(x); err, fault = fault, nil; return err }
		},
	} {
		d := queueDriver(t)
		change(&d)
		require.Contains(t, output(t, func(t testing.TB) { d.Test(t) }), want)
	}
	require.Contains(t, output(t, func(r testing.TB) { queueDriver(t).Replay(r, "Pop(1)") }), "does not enable step 1, Pop(1)")
	ctx, cancel := context.WithCancel(t.Context())
	cancel()
	_, err := queueDriver(t).Check(ctx)
	require.ErrorIs(t, err, context.Canceled)
}

// A coin is tossed, and then shown. Claim is enabled only for side 1.
func TestNondeterminism(t *testing.T) {
	model := load(t, `VARIABLES side, shown
Init == side = 0 /\ shown = 0
Toss == side = 0 /\ side' \in 1..2 /\ UNCHANGED shown
Show == side # 0 /\ shown = 0 /\ shown' = side /\ UNCHANGED side
Claim == side = 1 /\ UNCHANGED <<side, shown>>
Next == Toss \/ Show \/ Claim`, "")
	type coin struct{ Side, Shown int }
	for _, c := range []struct {
		sides  []int
		hidden bool
		want   string
	}{
		{[]int{1, 1, 1, 2}, false, "covered 6 of 6 edges"},
		{[]int{1}, false, "covered 4 of 6 edges"},
		{[]int{3}, false, "closest of 2 states"},
		{[]int{2, 2, 1}, true, "covered 4 of 4 edges"},
		{[]int{2, 1}, true, "skipped 1 calls"},
		{[]int{2, 1}, true, "did not compare side"},
		{[]int{3}, true, "at step 2, Show"},
	} {
		tosses := 0
		r, err := drive.Driver[*coin]{
			Model: model,
			New:   func() (*coin, error) { return &coin{}, nil },
			Actions: drive.Actions{
				"Toss":  func(x *coin) { x.Side = c.sides[tosses%len(c.sides)]; tosses++ },
				"Show":  func(x *coin) { x.Shown = x.Side },
				"Claim": func(x *coin) { require.Equal(t, 1, x.Side) },
			},
			State: func(x *coin) (any, error) {
				if c.hidden {
					return map[string]int{"shown": x.Shown}, nil
				}
				return x, nil
			},
		}.Check(t.Context())
		require.Contains(t, fmt.Sprint(r, err), c.want)
	}
}

// Actions keep their names under guards, and under quantifiers over variables.
func TestActionNames(t *testing.T) {
	var got []string
	r, err := drive.Driver[*int]{
		Model: load(t, `VARIABLE x
Init == x = 0
Set(n) == x' = n
Add(n, by) == Set(n + by)
Drop(n) == Set(n)
Never == FALSE /\ x' = x
Next == \/ x < 2 /\ ENABLED Add(0, 0) /\ LET y == x + 1 IN Add(y, 0)
        \/ \E n \in 1..x : Drop(n - 1)
        \/ Never`, ""),
		New:     func() (*int, error) { return new(int), nil },
		Actions: drive.Actions{"Add": func(x *int, n, by int) { *x = n + by; got = append(got, fmt.Sprint(n, by)) }},
		State:   func(x *int) (any, error) { return map[string]*int{"x": x}, nil },
	}.Check(t.Context())
	require.NoError(t, err)
	require.Equal(t, []string{"1 0", "2 0"}, got)
	require.Equal(t, []string{"Never", "Set"}, r.Unmapped, "as in TLC, the innermost definition names a step")
}

// An action without primes is called, even if it is true in several ways.
func TestReadsAreCalled(t *testing.T) {
	r := drive.Driver[int]{
		Model: load(t, `VARIABLE x
Init == x = 2
Below(n) == n < x
Next == (\E n \in 0..3 : Below(n)) /\ UNCHANGED x`, ""),
		New:     func() (int, error) { return 2, nil },
		Actions: drive.Actions{"Below": func(int, int) {}},
		State:   func(x int) (any, error) { return map[string]int{"x": x}, nil },
	}.Test(t)
	require.Equal(t, 2, r.Calls["Below"])
}

func FuzzQueue(f *testing.F) { queueDriver(f).Fuzz(f) }
