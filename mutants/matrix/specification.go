package matrix

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"time"

	"github.com/tenet-go/tenet/tla"
	"github.com/tenet-go/tenet/tla/check"
)

// Specification is a specification, unchanged and with mistakes. It is a Check:
// do the properties of a mutant hold in its models?
type Specification struct {
	// Scratch is a folder for files that are needed until everything is done.
	Scratch string
	// Lay writes the modules of the specification in the checkout at root to a
	// folder, with changed files in their places, and its models.
	Lay func(root string, changed map[string][]byte, folder string) error
	// Models are the names of the models, the smallest first. Each is checked
	// in a few seconds.
	Models []string
	// Refinement is the test that every step of the code is a step of the
	// specification. It finds the specification in the folder that the
	// environment variable Variable names.
	Refinement GoTest
	Variable   string

	mutex  sync.Mutex
	folder string // of the unchanged specification; "" until it was checked
}

// Prepare writes the unchanged specification to a folder and checks that it
// holds, unless that was done before.
func (s *Specification) Prepare(ctx context.Context, root string) error {
	s.mutex.Lock()
	defer s.mutex.Unlock()
	if s.folder != "" {
		return nil
	}
	folder := filepath.Join(s.Scratch, "spec")
	if err := os.MkdirAll(folder, 0o750); err != nil {
		return err
	}
	if err := s.Lay(root, nil, folder); err != nil {
		return err
	}
	violation, err := s.Checked(ctx, folder)
	if err == nil && violation != "" {
		err = fmt.Errorf("the unmodified specification does not hold: %s", violation)
	}
	if err == nil {
		s.folder = folder
	}
	return err
}

// most is how many states a model has at most. With a mutant, a model may have
// infinitely many.
const most = 600_000

// Checked checks the models in a folder. It returns what does not hold, if
// anything.
func (s *Specification) Checked(ctx context.Context, folder string) (string, error) {
	return checked(ctx, folder, s.Models)
}

func checked(ctx context.Context, folder string, models []string) (string, error) {
	for _, name := range models {
		model, err := tla.Load(os.DirFS(folder), name+".cfg")
		if err != nil {
			return "", err
		}
		r, err := model.Check(ctx, check.Options{Workers: 1, MaxStates: most})
		switch {
		case err != nil:
			return "", err
		case ctx.Err() != nil:
			return "", ctx.Err()
		case r.Verdict == check.Undecided:
			return name + ": the search does not finish: " + r.Limit, nil
		case r.Err != nil:
			// An operator was applied where it has no value: this is found in a
			// state, like a violation.
			return name + ": " + firstLine(r.Err.Error()), nil
		case r.Verdict != check.OK:
			return fmt.Sprintf("%s: %v: %s", name, r.Verdict, r.Property), nil
		}
	}
	return "", nil
}

// Folder returns the folder to which Prepare has written the specification.
func (s *Specification) Folder() string { return s.folder }

// Run is the rung spec check: do the properties of a mutant of the
// specification hold?
func (s *Specification) Run(ctx context.Context, w *Workspace) (Result, error) {
	if err := s.Prepare(ctx, w.Root); err != nil || w.Mutant == nil {
		return Result{Outcome: Passed}, err
	}
	folder, err := os.MkdirTemp(w.Folder, "spec")
	if err != nil {
		return Result{}, err
	}
	start := time.Now()
	if err := s.Lay(w.Root, w.Mutant.Files, folder); err != nil {
		return Result{}, err
	}
	models := s.Models
	if m := w.Mutant.Model; m != "" {
		models = []string{m}
	}
	why, err := checked(ctx, folder, models)
	result := Result{Outcome: Passed, Why: why, Seconds: time.Since(start).Seconds()}
	if why != "" {
		result.Outcome = Caught
	}
	return result, err
}

// Refines is the check of Refinement: is every step of the code a step of the
// specification? The mistake is in one of the two.
func (s *Specification) Refines() Check { return &refinement{s} }

type refinement struct{ *Specification }

// Run runs the test with the models of the specification, changed if that is
// what the mutant changes.
func (r *refinement) Run(ctx context.Context, w *Workspace) (Result, error) {
	if err := r.Prepare(ctx, w.Root); err != nil {
		return Result{}, err
	}
	test := r.Refinement
	test.Env = []string{r.Variable + "=" + r.folder}
	if w.Mutant == nil || w.Mutant.Group != Spec {
		return test.Run(ctx, w)
	}
	folder, err := os.MkdirTemp(w.Folder, "spec")
	if err != nil {
		return Result{}, err
	}
	if err := r.Lay(w.Root, w.Mutant.Files, folder); err != nil {
		return Result{}, err
	}
	test.Env = []string{r.Variable + "=" + folder}
	return test.RunUnchanged(ctx, w)
}

func firstLine(text string) string {
	line, _, _ := strings.Cut(strings.TrimSpace(text), "\n")
	return line
}
