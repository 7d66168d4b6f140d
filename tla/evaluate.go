package tla

import (
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"

	"github.com/tenet-go/tenet/tla/config"
	"github.com/tenet-go/tenet/tla/datum"
	"github.com/tenet-go/tenet/tla/eval"
	"github.com/tenet-go/tenet/tla/modules"
	"github.com/tenet-go/tenet/tla/semantic"
	"github.com/tenet-go/tenet/tla/syntax"
)

// ExpressionFile is the file name that errors report for positions in an
// expression passed to Evaluate.
const ExpressionFile = "the expression"

// Evaluate computes an expression of constant level. The expression is read as
// if it stood at the end of the model's root module, so it may use all of that
// module's definitions, and constants have the values that the model assigns.
// Invalid text gives a *syntax.Error, or several of them joined. A failed
// evaluation gives an *eval.Error, whose File is ExpressionFile if the failure
// is in the expression itself. The output of Print and PrintT goes to the
// model's Out. Only one goroutine at a time may call Evaluate on a model.
func (m *Model) Evaluate(expr string) (datum.Datum, error) {
	e, err := m.Spec.Expr(expr)
	if err != nil {
		return datum.Datum{}, inExpression(err)
	}
	if level := m.Spec.Info.Levels[e]; level != semantic.ConstantLevel {
		return datum.Datum{}, syntax.NewError(ExpressionFile, []byte(expr), e.Place().Start,
			fmt.Sprintf("found an expression of %v level, expected one of constant level, without variables", level))
	}
	x, err := m.Program.Expression(ExpressionFile, e)
	if err != nil {
		return datum.Datum{}, err
	}
	host := eval.Host{Print: func(line string) {
		if m.Out != nil {
			_, _ = io.WriteString(m.Out, line+"\n") // an error of the output cannot be reported to anybody
		}
	}}
	return m.Program.Evaluator(host).Value(x, nil, nil)
}

// inExpression sets the file of errors in the text to ExpressionFile.
func inExpression(err error) error {
	if several, ok := err.(interface{ Unwrap() []error }); ok {
		for _, each := range several.Unwrap() {
			_ = inExpression(each) // changes the error in place
		}
		return err
	}
	var wrong *syntax.Error
	if errors.As(err, &wrong) && wrong.File == "" {
		wrong.File = ExpressionFile
	}
	return err
}

// calculator lists the modules that are available in the model that Calculator
// returns: the modules of the library that are for computing and whose names do
// not collide.
var calculator = []string{
	"Integers", "Sequences", "FiniteSets", "Bags", "TLC", "SequencesExt", "FiniteSetsExt", "Functions", "Folds", "Bitwise", "Relation",
}

// CalculatorModules returns the names of the modules that the module of
// Calculator extends.
func CalculatorModules() []string { return slices.Clone(calculator) }

// Calculator returns a model without constants and variables, for use with
// Evaluate. Its module extends the standard modules and the most used community
// modules.
func Calculator() (*Model, error) {
	const name = "Calculator"
	text := "---- MODULE " + name + " ----\nEXTENDS " + strings.Join(calculator, ", ") + "\n====\n"
	own := func(module string) (semantic.Source, error) {
		if module == name {
			return semantic.Source{File: name + ".tla", Text: []byte(text)}, nil
		}
		return semantic.Source{}, &semantic.NotFoundError{Module: module}
	}
	spec, err := semantic.Load(semantic.First(own, semantic.Library(modules.Find)), name)
	if err != nil {
		return nil, &LoadError{Specification, err}
	}
	return Compile(spec, &config.Config{})
}
