//go:build extended

package modules_test

import (
	"fmt"
	"maps"
	"slices"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/internal/sample"
	"github.com/tenet-go/tenet/tla/config"
	"github.com/tenet-go/tenet/tla/eval"
	"github.com/tenet-go/tenet/tla/modules"
	"github.com/tenet-go/tenet/tla/semantic"
)

// equation returns a module whose definition Result says whether an expression
// has the expected value. The expression uses operators of the given module.
func equation(module string, e expression) string {
	return fmt.Sprintf("---- MODULE M ----\nEXTENDS Integers, Sequences, FiniteSets, TLC, %s\nResult == (%s) = (%s)\n====\n", module, e.text, e.want)
}

// holds evaluates the definition Result of an equation.
func holds(spec *semantic.Spec) (string, error) {
	model, err := config.Parse("M.cfg", []byte("ALIAS Result\n"))
	if err != nil {
		return "", err
	}
	program, err := eval.Compile(spec, model)
	if err != nil {
		return "", err
	}
	v, err := program.Evaluator(eval.Host{}).Value(program.Alias, nil, nil)
	return v.String(), err
}

// TestOperators evaluates the tables with the operators that the engine
// implements in Go. It evaluates the tables of the community modules also by
// the definitions of these modules, which are then loaded from a folder and not
// from the library.
func TestOperators(t *testing.T) {
	library := semantic.Library(modules.Find)
	t.Run("standard", func(t *testing.T) { evaluate(t, standard, library) })
	t.Run("natives", func(t *testing.T) { evaluate(t, expressions, library) })
	t.Run("definitions", func(t *testing.T) {
		sample.Deep(t)
		evaluate(t, expressions, semantic.Folder(modules.FS, ".", ""), library)
	})
}

func evaluate(t *testing.T, table map[string][]expression, finders ...semantic.Finder) {
	for _, module := range slices.Sorted(maps.Keys(table)) {
		for _, e := range table[module] {
			spec, err := load(equation(module, e), finders...)
			require.NoError(t, err, e.text)
			got, err := holds(spec)
			require.NoError(t, err, "%s: %s", module, e.text)
			require.Equal(t, "TRUE", got, "%s: %s is not %s", module, e.text, e.want)
		}
	}
}
