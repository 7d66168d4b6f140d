package main

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"

	"github.com/spf13/cobra"

	"github.com/tenet-go/tenet/tla"
	"github.com/tenet-go/tenet/tla/config"
	"github.com/tenet-go/tenet/tla/eval"
	"github.com/tenet-go/tenet/tla/syntax"
)

// specEvalFlags are the flags of tenet spec eval.
type specEvalFlags struct {
	specModelFlags
	config string
}

func newSpecEval() *cobra.Command {
	f := &specEvalFlags{}
	command := &cobra.Command{
		Use:   "eval EXPRESSION",
		Args:  cobra.ExactArgs(1),
		Short: "Evaluate a constant TLA+ expression",
		Long: `Eval prints the value of an expression without variables. By default the expression can use
` + strings.Join(tla.CalculatorModules(), ", ") + `.

With --module, the expression can use the definitions of a module that has no constants. With --cfg,
it can use the definitions of a model. Print and PrintT write to standard error. Put "--" before an
expression that begins with "-".

Exit codes: 0 success, 75 evaluation error, 150 invalid TLA+, 255 unsupported, 2 usage error.`,
		Example: `  tenet spec eval '{x * x : x \in 1..5}'
  tenet spec eval -- '-5 % 3'
  tenet spec eval 'Cardinality(SUBSET Participants)' --cfg spec/twopc/MCOneTransaction.cfg`,
	}
	command.SetFlagErrorFunc(func(_ *cobra.Command, err error) error {
		return fmt.Errorf(`%w; put "--" before an expression that begins with a minus sign`, err)
	})
	f.libraryFlags.register(command)
	command.Flags().BoolVar(&f.ignoreJava, "ignore-java", false, ignoreJavaUsage)
	command.Flags().StringVar(&f.module, "module", "", "evaluate in the context of this module")
	command.Flags().StringVar(&f.config, "cfg", "", "evaluate in the context of this configuration `file` and its module")
	command.RunE = func(command *cobra.Command, args []string) error { return f.run(command, args[0]) }
	return command
}

func (f *specEvalFlags) run(command *cobra.Command, expr string) error {
	if len(f.directories) > 0 && f.module == "" && f.config == "" {
		warn(command, "--library has no effect without --module or --cfg")
	}
	defer limitValuesByDefault()()
	m, err := f.load()
	if err != nil {
		return specFailure(command, err)
	}
	m.Out = command.ErrOrStderr()
	v, err := m.Evaluate(expr)
	if err != nil {
		fmt.Fprintf(command.ErrOrStderr(), "tenet: %v\n", quoted(expr, err))
		return exitCode(specErrorCode(err))
	}
	_, err = fmt.Fprintln(dataOut(command), v)
	return err
}

// quoted makes an evaluation error quote the line that it is about, as syntax
// errors do.
func quoted(expr string, err error) error {
	var failed *eval.Error
	if !errors.As(err, &failed) {
		return err
	}
	text := []byte(expr)
	if failed.File != tla.ExpressionFile {
		if text, err = os.ReadFile(failed.File); err != nil {
			return failed // a module of the library, which is not a file
		}
	}
	return syntax.NewError(failed.File, text, failed.Span.Start, failed.Message)
}

// load loads the model in which the expression is evaluated.
func (f *specEvalFlags) load() (*tla.Model, error) {
	switch {
	case f.config != "":
		return f.loadModel(f.config)
	case f.module != "":
		spec, err := tla.LoadModule(disk{}, filepath.ToSlash(f.module), f.beside(f.module)...)
		if err != nil {
			return nil, &tla.LoadError{Part: tla.Specification, Err: err}
		}
		if len(spec.Root.Constants) > 0 {
			return nil, &tla.LoadError{Part: tla.Assignment, Err: errors.New("the module has constants: pass a configuration with --cfg")}
		}
		if overrides := tla.JavaOverrides(disk{}, spec, f.beside(f.module)...); len(overrides) > 0 && !f.ignoreJava {
			return nil, &tla.LoadError{Part: tla.Support, Err: overrides[0]}
		}
		return tla.Compile(spec, &config.Config{File: f.module})
	}
	return tla.Calculator()
}
