package tla

import (
	"errors"
	"maps"
	"slices"
	"strings"

	"github.com/tenet-go/tenet/internal/check/pluscal"
	"github.com/tenet-go/tenet/tla/semantic"
)

// sources returns the texts of the modules by file name.
func sources(spec *semantic.Spec) map[string]string {
	texts := map[string]string{}
	for _, m := range spec.Modules {
		if !m.Standard {
			texts[m.Syntax.File] = strings.Join(m.Syntax.Lines, "\n")
		}
	}
	return texts
}

// algorithms returns the modules that have a PlusCal algorithm.
func algorithms(texts map[string]string) (all []*pluscal.Module) {
	for _, file := range slices.Sorted(maps.Keys(texts)) {
		if m := pluscal.Find(file, texts[file]); m != nil {
			all = append(all, m)
		}
	}
	return all
}

// staleAlgorithms describes each algorithm that has changed since its translation.
// A check of that translation says nothing about the algorithm. If the translation
// is missing or was edited, the TLA+ is what its author wrote, and can pass.
func staleAlgorithms(texts map[string]string) (unchecked []string) {
	for _, m := range algorithms(texts) {
		if m.Stale() {
			unchecked = append(unchecked, m.Problem())
		}
	}
	return unchecked
}

// plusCalProblems describes each translation that is missing, edited or stale.
func plusCalProblems(texts map[string]string) (problems []string) {
	for _, m := range algorithms(texts) {
		if problem := m.Problem(); problem != "" {
			problems = append(problems, problem)
		}
	}
	return problems
}

// withPlusCal adds the PlusCal problems to an error that they may have caused.
func withPlusCal(err error, texts map[string]string) error {
	for _, problem := range plusCalProblems(texts) {
		err = errors.Join(errors.New(problem), err)
	}
	return err
}
