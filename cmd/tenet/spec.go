package main

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"strings"

	"github.com/spf13/cobra"

	"github.com/tenet-go/tenet/tla"
	"github.com/tenet-go/tenet/tla/check"
	"github.com/tenet-go/tenet/tla/eval"
	"github.com/tenet-go/tenet/tla/semantic"
	"github.com/tenet-go/tenet/tla/syntax"
	"github.com/tenet-go/tenet/tla/trace"
)

// Exit codes of tenet spec. The exit codes for the results of a check are in
// check.Verdict.
const (
	exitDisagree  = 17  // two engines give different results
	exitSpecParse = 150 // a module is not valid TLA+, or uses a name that is not defined
	exitSpecEval  = 75  // an expression has no value
	exitSpecOther = 255 // the configuration is not valid, or the engine does not support a feature of the specification
)

func newSpec() *cobra.Command {
	command := &cobra.Command{
		Use:   "spec",
		Args:  cobra.NoArgs,
		RunE:  func(command *cobra.Command, _ []string) error { return command.Help() },
		Short: "Check TLA+ specifications, evaluate expressions and validate traces",
		Long: `These commands use a TLA+ engine written in Go, and need no Java. With --engine tlc or both,
tenet spec check also runs TLC, which needs Java.

Modules are searched for in the directory of the root module, the --library directories,
../abstract, and the built-in library: the standard modules and the most used CommunityModules.`,
	}
	command.AddCommand(newSpecCheck(), newSpecProve(), newSpecParse(), newSpecEval(), newSpecTrace(), newSpecWorker())
	return command
}

// disk is the file system of this machine. It opens files by their usual names,
// including absolute names and names that begin with "..".
type disk struct{}

// Open implements fs.FS.
func (disk) Open(name string) (fs.File, error) { return os.Open(filepath.FromSlash(name)) }

// Stat implements fs.StatFS. Unlike Open, it does not block on a named pipe.
func (disk) Stat(name string) (fs.FileInfo, error) { return os.Stat(filepath.FromSlash(name)) }

// libraryFlags select the directories to search for modules.
type libraryFlags struct {
	directories []string
}

func (f *libraryFlags) register(command *cobra.Command) {
	command.Flags().StringSliceVar(&f.directories, "library", nil, "`directory` to search for modules; can be repeated")
}

// beside returns the directories to search for modules, in addition to the
// directory of the file.
func (f *libraryFlags) beside(file string) []string {
	all := append([]string{}, f.directories...)
	if abstract := filepath.Join(filepath.Dir(file), "..", "abstract"); isFolder(abstract) {
		all = append(all, abstract)
	}
	for i := range all {
		all[i] = filepath.ToSlash(all[i])
	}
	return all
}

// specModelFlags say how a model is loaded.
type specModelFlags struct {
	libraryFlags
	module     string
	ignoreJava bool
	leaveOut   bool
}

const moduleUsage = "root module, by name or file, if its name differs from the configuration's"

func (f *specModelFlags) register(command *cobra.Command) {
	f.libraryFlags.register(command)
	flags := command.Flags()
	flags.StringVar(&f.module, "module", "", moduleUsage)
	flags.BoolVar(&f.ignoreJava, "ignore-java", false, ignoreJavaUsage)
	flags.BoolVar(&f.leaveOut, "leave-out-temporal", false, "skip temporal properties, such as liveness")
}

const ignoreJavaUsage = "use the TLA+ definitions of a module that has a Java override"

// loadModel loads a configuration and its specification.
func (f *specModelFlags) loadModel(config string, options ...tla.Option) (*tla.Model, error) {
	options = append(options, tla.WithLibrary(f.beside(config)...))
	if f.module != "" {
		options = append(options, tla.WithModule(filepath.ToSlash(f.module)))
	}
	if f.ignoreJava {
		options = append(options, tla.IgnoreJava())
	}
	if f.leaveOut {
		options = append(options, tla.LeaveOutTemporal())
	}
	return tla.Load(disk{}, filepath.ToSlash(config), options...)
}

func isFolder(path string) bool {
	info, err := os.Stat(path)
	return err == nil && info.IsDir()
}

// specErrorCode returns the exit code for a model that cannot be checked.
func specErrorCode(err error) int {
	var load *tla.LoadError
	var failed *eval.Error
	var mistake *syntax.Error
	switch {
	case errors.As(err, &load):
		return load.Part.ExitCode()
	case errors.Is(err, trace.ErrAssumption):
		return check.AssumptionFalse.ExitCode()
	case errors.As(err, &failed) && failed.Kind != eval.Unsupported:
		return exitSpecEval
	case errors.As(err, &mistake):
		return exitSpecParse
	}
	return exitSpecOther
}

// optionAndFlag matches a hint of package tla, such as "(WithTemporal, --temporal)".
var optionAndFlag = regexp.MustCompile(`\([A-Z]\w+, (--[a-z-]+)\)`)

// withFlags rewrites the hints in a text of package tla. They name both a Go option
// and a flag, and only the flag helps on the command line.
func withFlags(text string) string {
	text = strings.ReplaceAll(text, "pass it (WithModule, --module)", "pass it with --module NAME")
	return optionAndFlag.ReplaceAllString(text, "with $1")
}

// eachWithFlags applies withFlags to each of some texts.
func eachWithFlags(texts []string) (rewritten []string) {
	for _, text := range texts {
		rewritten = append(rewritten, withFlags(text))
	}
	return rewritten
}

// withoutGoNames returns the text of an error of package tla, with hints for the
// command line.
func withoutGoNames(err error) string {
	text := withFlags(err.Error())
	if missing, ok := errors.AsType[*semantic.NotFoundError](err); ok {
		text += fmt.Sprintf("\nput %s.tla beside the root module, or pass its directory with --library", missing.Module)
	}
	return text
}

// specFailure prints an error about a specification, and returns its exit code
// as an error.
func specFailure(command *cobra.Command, err error) error {
	fmt.Fprintf(command.ErrOrStderr(), "tenet: %v\n", withoutGoNames(err))
	return exitCode(specErrorCode(err))
}
