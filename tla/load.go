package tla

import (
	"errors"
	"fmt"
	"io"
	"io/fs"
	"path"
	"strings"

	"github.com/tenet-go/tenet/tla/config"
	"github.com/tenet-go/tenet/tla/eval"
	"github.com/tenet-go/tenet/tla/modules"
	"github.com/tenet-go/tenet/tla/semantic"
)

// Model is a specification with its configuration.
type Model struct {
	Spec    *semantic.Spec
	Config  *config.Config
	Program *eval.Program
	// LeftOut lists the properties, and parts of properties, that
	// LeaveOutTemporal skipped.
	LeftOut []eval.Formula
	// Out receives the output of Print and PrintT in expressions that Evaluate
	// computes. If it is nil, the output is discarded.
	Out io.Writer

	behaviors *eval.Behaviors // nil if they are not checked
}

// Option changes what Load does.
type Option func(*loading)

type loading struct {
	module   string
	named    bool // by WithModule
	folders  []string
	leaveOut bool
	temporal bool
	// asymmetric is set by WithoutSymmetry.
	asymmetric bool
	ignoreJava bool
}

// WithModule sets the root module, by name or by file. A name without a
// directory is looked up next to the configuration, then in the root of the
// file system. By default the module has the name of the configuration: X.tla
// for X.cfg.
func WithModule(name string) Option {
	return func(l *loading) { l.module, l.named = name, true }
}

// WithLibrary adds directories to search for modules, after the root module's
// directory and before the built-in library.
func WithLibrary(folders ...string) Option {
	return func(l *loading) { l.folders = append(l.folders, folders...) }
}

// LeaveOutTemporal skips the temporal properties, such as liveness, and the
// temporal parts of other properties. The result of a check has a warning for
// each. Without this option, a trace or a proof of a model with such a property
// does not pass.
func LeaveOutTemporal() Option {
	return func(l *loading) { l.leaveOut = true }
}

// IgnoreJava uses the TLA+ definitions of a module that has a Java override.
// Without it, Load refuses such a module: see [OverrideError].
func IgnoreJava() Option {
	return func(l *loading) { l.ignoreJava = true }
}

// WithoutSymmetry ignores the SYMMETRY of the configuration, with which temporal
// properties cannot be checked. A simulation has no use for it.
func WithoutSymmetry() Option {
	return func(l *loading) { l.asymmetric = true }
}

// WithTemporal makes [Model.Check] and [Model.Simulate] check temporal properties
// too, under the specification's fairness conditions. Check then records all
// states and steps: see [check.RunTemporal].
func WithTemporal() Option {
	return func(l *loading) { l.temporal = true }
}

// Load reads the configuration in the file cfg, and its specification. If cfg
// is a .tla file, the configuration is its CONFIG section. Through the modules
// Json, CSV and IOUtils, the specification can read any file in the file system
// files. Errors are of type *LoadError.
func Load(files fs.FS, cfg string, options ...Option) (*Model, error) {
	byName := strings.TrimSuffix(strings.TrimSuffix(path.Base(cfg), ".cfg"), ".tla")
	l := loading{module: byName}
	for _, o := range options {
		o(&l)
	}
	text, err := fs.ReadFile(files, cfg)
	if err != nil {
		return nil, &LoadError{Configuration, fmt.Errorf("read the configuration: %w", err)}
	}
	model, err := ParseConfig(cfg, text)
	if err != nil {
		return nil, &LoadError{Configuration, err}
	}
	if l.asymmetric {
		model.Symmetry = nil
	}
	spec, err := LoadModule(files, l.file(files, cfg), l.folders...)
	var missing *semantic.NotFoundError
	switch {
	case errors.As(err, &missing) && missing.Module == byName && l.module == byName:
		return nil, &LoadError{Specification, fmt.Errorf("%w; if the root module has another name, pass it (WithModule, --module)", err)}
	case err != nil:
		return nil, &LoadError{Specification, err}
	}
	if overrides := JavaOverrides(files, spec, l.folders...); len(overrides) > 0 && !l.ignoreJava {
		return nil, &LoadError{Support, overrides[0]}
	}
	m, err := compile(spec, model, files)
	if err != nil {
		return nil, err
	}
	if l.leaveOut {
		m.LeftOut = m.Program.Temporal
		m.Program.LeaveOutTemporal = true
	} else if l.temporal && len(m.Program.Temporal) > 0 {
		if m.behaviors, err = m.Program.Behaviors(); err != nil {
			return nil, compileError(fmt.Errorf("%w%s", err, checkSafetyOnly))
		}
	}
	return m, nil
}

// ParseConfig parses the configuration in the contents of a .cfg or .tla file, as
// Load does.
func ParseConfig(file string, content []byte) (*config.Config, error) {
	text, err := config.Text(file, content)
	if err != nil {
		return nil, err
	}
	if err := checkNesting(file, text); err != nil {
		return nil, err
	}
	return config.Parse(file, text)
}

// Compile makes a model from a parsed specification and configuration. The
// model cannot read files. Errors are of type *LoadError.
func Compile(spec *semantic.Spec, model *config.Config) (*Model, error) {
	return compile(spec, model, nil)
}

func compile(spec *semantic.Spec, model *config.Config, files fs.FS) (*Model, error) {
	program, err := eval.CompileWithFiles(spec, model, files)
	if err != nil {
		return nil, compileError(withPlusCal(err, sources(spec)))
	}
	program.Unchecked = append(program.Unchecked, staleAlgorithms(sources(spec))...)
	return &Model{Spec: spec, Config: model, Program: program}, nil
}

func compileError(err error) *LoadError {
	var failed *eval.Error
	switch {
	case errors.As(err, &failed) && failed.Kind == eval.Unsupported:
		return &LoadError{Support, err}
	case errors.As(err, &failed):
		return &LoadError{Evaluation, err}
	}
	return &LoadError{assignmentOr(err), err}
}

// assignmentOr returns the part of a model that an error is about. This is
// Assignment, except for errors that TLC finds later.
func assignmentOr(err error) Part {
	var formula *eval.FormulaError
	switch {
	case !errors.As(err, &formula):
		return Assignment
	case formula.Invariant:
		return Invariants
	}
	return Evaluation
}

// file returns the file of the root module.
func (l *loading) file(files fs.FS, cfg string) string {
	file := l.module
	if !strings.HasSuffix(file, ".tla") {
		file += ".tla"
	}
	if path.Base(file) != file {
		return file
	}
	beside := path.Join(path.Dir(cfg), file)
	if _, err := fs.Stat(files, beside); err != nil && l.named {
		if _, err := fs.Stat(files, file); err == nil {
			return file
		}
	}
	return beside
}

// LoadModule reads a module and all modules that it extends or instantiates. It
// searches the module's directory, the given directories, the rest of the
// module's file, and the built-in library, in that order.
func LoadModule(files fs.FS, file string, folders ...string) (*semantic.Spec, error) {
	finders := []semantic.Finder{semantic.Folder(files, path.Dir(file), path.Dir(file))}
	for _, f := range folders {
		finders = append(finders, semantic.Folder(files, f, f))
	}
	finders = append(finders, semantic.Following(files, file, file), semantic.Library(modules.Find))
	find, read := semantic.First(finders...), map[string]string{}
	spec, err := semantic.Load(func(name string) (semantic.Source, error) {
		source, err := find(name)
		read[source.File] = string(source.Text)
		return source, err
	}, strings.TrimSuffix(path.Base(file), ".tla"))
	if err != nil {
		return nil, withPlusCal(err, read)
	}
	return spec, nil
}
