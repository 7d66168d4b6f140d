package matrix

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"path"
	"slices"
	"strings"
	"sync"
	"time"
)

// Options say how mutants are run.
type Options struct {
	// Parallel is how many mutants are tried at once, 1 if it is less.
	Parallel int
	// Limit is the least time that a check may take. The checks of a rung may
	// always take ten times as long as the rung takes on the unchanged source.
	Limit time.Duration
	// First stops at the first rung that catches a mutant. The mutant's Hint is
	// tried first, then OwnTests, and then the fastest checks.
	First bool
	// Progress, if not nil, is called after each mutant, never by two
	// goroutines at once.
	Progress func(done, all int, row *Row)
}

// patience limits a check to so many times the time of its rung on the
// unchanged source.
const patience = 10

// runner plants mutants.
type runner struct {
	root    string
	rungs   []Rung
	limits  []time.Duration // of the rungs' checks
	order   []int           // of the rungs
	first   bool
	builder *builder
	reach   *reach
	// controls has a func() (Result, error) for each build and rung: its result
	// with no patch selected.
	controls sync.Map
}

// Run runs the rungs on the unchanged source, where all must pass, and then on
// each mutant. If the hints catch all mutants, the report has no baseline. If ctx
// ends early, it returns the rows so far and the error of ctx.
func Run(ctx context.Context, root string, rungs []Rung, mutants []Mutant, o Options) (*Report, error) {
	report := &Report{}
	for i := range rungs {
		report.Rungs = append(report.Rungs, rungs[i].Name)
	}
	folder, err := os.MkdirTemp("", "mutants")
	if err != nil {
		return report, err
	}
	defer func() { _ = os.RemoveAll(folder) }() // what is left is in the folder for temporary files
	r := &runner{
		root: root, rungs: rungs, limits: make([]time.Duration, len(rungs)), first: o.First,
		builder: &builder{root: root, folder: folder, shared: map[string]*shared{}},
		reach:   &reach{packages: packages(root, mutants), profiles: map[string]profile{}},
	}
	for i := range rungs {
		r.order = append(r.order, i)
		r.limits[i] = time.Hour
	}
	rows, combined := make([]*Row, len(mutants)), combine(root, mutants)
	if slices.ContainsFunc(rungs, func(r Rung) bool { return r.OneBuild }) {
		mergeBuilds(combined)
	}

	done := 0
	// tryRest fills in the missing rows for which try returns one.
	tryRest := func(try func(ctx context.Context, i int) (*Row, error)) error {
		var rest []int
		for i, row := range rows {
			if row == nil {
				rest = append(rest, i)
			}
		}
		return each(ctx, len(rest), max(1, o.Parallel), func(ctx context.Context, n int) (err error) {
			rows[rest[n]], err = try(ctx, rest[n])
			return err
		}, func(_, n int) {
			if row := rows[rest[n]]; row != nil && o.Progress != nil {
				done++
				o.Progress(done, len(mutants), row)
			}
		})
	}
	err = tryRest(func(ctx context.Context, i int) (*Row, error) {
		hint := mutants[i].Hint
		if hint == (Hint{}) || !o.First {
			return nil, nil
		}
		return r.tryHint(ctx, cmp.Or(combined[i], &mutants[i]), hint), nil
	})
	needsBaseline := len(mutants) == 0 || slices.Contains(rows, nil)
	if err == nil && needsBaseline {
		err = r.baseline(ctx, report, o.Limit)
	}
	if err == nil {
		err = tryRest(func(ctx context.Context, i int) (*Row, error) {
			return r.tryEither(ctx, combined[i], &mutants[i])
		})
	}
	for _, row := range rows {
		switch {
		case row == nil:
		case row.broken != "":
			report.Broken = append(report.Broken, row.Name+": "+row.broken)
		default:
			report.Rows = append(report.Rows, row)
		}
	}
	return report, err
}

// packages returns the packages in which mutants have places.
func packages(root string, mutants []Mutant) string {
	var all []string
	for i := range mutants {
		if file := mutants[i].Place.File; file != "" {
			all = append(all, path.Join(modulePath(root), path.Dir(file)))
		}
	}
	slices.Sort(all)
	return strings.Join(slices.Compact(all), ",")
}

// baseline runs the rungs on the unchanged source, and finds out how long a
// check may take and which places it reaches.
func (r *runner) baseline(ctx context.Context, report *Report, limit time.Duration) error {
	row, err := r.try(ctx, nil)
	if err != nil {
		return err
	}
	if row.broken != "" {
		return fmt.Errorf("the unmodified source %s", row.broken)
	}
	report.Baseline = row.Results
	for i, result := range row.Results {
		if result.Outcome.Catches() {
			return fmt.Errorf("the check %q fails on the unmodified source: %s", r.rungs[i].Name, result.Why)
		}
		r.limits[i] = max(limit, time.Duration(patience*result.Seconds*float64(time.Second)))
	}
	if r.first {
		cost := func(i int) float64 {
			// The baseline has run the tests of all packages, but a mutant runs only its
			// own, and compiles nothing that depends on them.
			if r.rungs[i].hasOwnTests() {
				return -1
			}
			return row.Results[i].Seconds
		}
		slices.SortStableFunc(r.order, func(i, j int) int { return cmp.Compare(cost(i), cost(j)) })
	}
	return nil
}

// tryEither tries the combined form of a mutant, if it has one. It compiles the
// mutant alone if the combination does not compile, or if it fails a rung even
// with no patch selected.
func (r *runner) tryEither(ctx context.Context, combined, alone *Mutant) (*Row, error) {
	if combined == nil {
		return r.try(ctx, alone)
	}
	row, err := r.try(ctx, combined)
	if err != nil {
		return nil, err
	}
	sound := row.broken == ""
	for i := 0; sound && i < len(r.rungs); i++ {
		if !row.Results[i].Outcome.Catches() {
			continue
		}
		control, _ := r.controls.LoadOrStore(fmt.Sprint(combined.Build, " ", i), sync.OnceValues(func() (Result, error) {
			none := withoutBug(combined)
			return r.rungs[i].run(ctx, &Workspace{Root: r.root, Folder: r.builder.folder, Mutant: none, Limit: r.limits[i], builder: r.builder, reach: r.reach})
		}))
		result, err := control.(func() (Result, error))()
		if err != nil {
			return nil, err
		}
		sound = !result.Outcome.Catches()
	}
	if !sound {
		return r.try(ctx, alone)
	}
	return row, nil
}

// newWorkspace returns the workspace of a mutant, and a function that removes it.
func (r *runner) newWorkspace(m *Mutant) (w *Workspace, remove func(), err error) {
	folder, err := os.MkdirTemp(r.builder.folder, "one")
	if err != nil {
		return nil, nil, err
	}
	remove = func() { _ = os.RemoveAll(folder) } // the whole folder is removed at the end
	return &Workspace{Root: r.root, Folder: folder, Mutant: m, builder: r.builder, reach: r.reach}, remove, nil
}

// try plants a mutant, or none, and runs the rungs.
func (r *runner) try(ctx context.Context, m *Mutant) (*Row, error) {
	w, remove, err := r.newWorkspace(m)
	if err != nil {
		return nil, err
	}
	defer remove()
	row := &Row{Results: make([]Result, len(r.rungs))}
	if m != nil {
		row.Name, row.Group, row.Mistake = m.Name, m.Group, m.Mistake
	}
	for _, i := range r.order {
		if r.first && row.Caught() {
			row.Results[i].Outcome = Skipped
			continue
		}
		w.Limit = r.limits[i]
		result, err := r.rungs[i].run(ctx, w)
		var broken *BuildError
		switch {
		case errors.As(err, &broken):
			row.broken = brief(err)
			return row, nil
		case err != nil:
			return nil, fmt.Errorf("mutant %q, check %s: %w", row.Name, r.rungs[i].Name, err)
		}
		row.Results[i] = result
	}
	return row, nil
}

// brief returns the text of an error on one line, shortened.
func brief(err error) string {
	const most = 300
	text := strings.Join(strings.Fields(err.Error()), " ")
	if len(text) > most {
		text = text[:most] + "…"
	}
	return text
}

// each calls do for 0..n-1 in several goroutines, and done after each, one at a
// time. It ends early at the first error, which it returns.
func each(ctx context.Context, n, parallel int, do func(ctx context.Context, i int) error, done func(count, i int)) error {
	ctx, stop := context.WithCancelCause(ctx)
	defer stop(nil)
	next := make(chan int)
	var workers sync.WaitGroup
	var finished sync.Mutex
	count := 0
	for range parallel {
		workers.Go(func() {
			for i := range next {
				if err := do(ctx, i); err != nil {
					stop(err)
					continue
				}
				finished.Lock()
				count++
				done(count, i)
				finished.Unlock()
			}
		})
	}
	for i := range n {
		select {
		case next <- i:
		case <-ctx.Done():
		}
	}
	close(next)
	workers.Wait()
	return context.Cause(ctx)
}
