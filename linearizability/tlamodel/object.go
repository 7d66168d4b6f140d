package tlamodel

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/tenet-go/tenet/linearizability"
	"github.com/tenet-go/tenet/linearizability/history"
	"github.com/tenet-go/tenet/tla"
	"github.com/tenet-go/tenet/tla/config"
	"github.com/tenet-go/tenet/tla/eval"
	"github.com/tenet-go/tenet/tla/semantic"
)

// MaxStates is the largest number of states that an object may be in after one
// order of operations. More are an error.
const MaxStates = 10_000

// Object is the sequential specification of an object in TLA+. It is safe for
// concurrent use.
type Object struct {
	files  fs.FS
	file   string
	spec   *semantic.Spec
	config config.Config   // only constants and the initial predicate
	models map[string]bool // the names of the configuration's model values
}

// Load reads the module in file, and its configuration in cfg. If cfg is empty,
// the configuration is X.cfg for X.tla, or the module's CONFIG section, or
// none. It provides the constants, and the initial states if it has INIT or
// SPECIFICATION. Its other parts, such as invariants and constraints, are not
// used.
func Load(files fs.FS, file, cfg string) (*Object, error) {
	spec, err := tla.LoadModule(files, file)
	if err != nil {
		return nil, err
	}
	c, err := readConfig(files, file, cfg)
	if err != nil {
		return nil, err
	}
	o := &Object{files: files, file: file, spec: spec, models: map[string]bool{}}
	o.config = config.Config{File: c.File, Constants: c.Constants, Init: c.Init, Specification: c.Specification}
	if c.Init == nil && c.Specification == nil {
		if spec.Root.Lookup("Init") == nil {
			return nil, fmt.Errorf("%s has no initial predicate: define Init, or name one with INIT in the configuration", file)
		}
		o.config.File, o.config.Init = cmp.Or(c.File, file), &config.Name{Text: "Init"}
	}
	for _, constant := range c.Constants {
		o.addModels(constant.Value)
	}
	assigned := slices.ContainsFunc(c.Constants, func(c config.Constant) bool { return c.Name.Text == nilName })
	if n := spec.Root.Lookup(nilName); n != nil && n.Kind == semantic.Constant && !assigned {
		o.config.Constants = append(o.config.Constants, config.Constant{Name: config.Name{Text: nilName}, Value: &config.Value{Kind: config.Model, Text: nilName}})
	}
	return o, nil
}

var configSection = regexp.MustCompile(`-{4,}[ \t]*CONFIG\b`)

func readConfig(files fs.FS, file, cfg string) (*config.Config, error) {
	name := cmp.Or(cfg, strings.TrimSuffix(file, ".tla")+".cfg")
	text, err := fs.ReadFile(files, name)
	if cfg == "" && errors.Is(err, fs.ErrNotExist) {
		name = file
		if text, err = fs.ReadFile(files, name); err == nil && !configSection.Match(text) {
			return &config.Config{}, nil
		}
	}
	if err != nil {
		return nil, fmt.Errorf("read the configuration: %w", err)
	}
	if text, err = config.Text(name, text); err != nil {
		return nil, err
	}
	return config.Parse(name, text)
}

func (o *Object) addModels(v *config.Value) {
	if v == nil {
		return
	}
	if v.Kind == config.Model {
		o.models[v.Text] = true
	}
	for _, e := range v.Elems {
		o.addModels(e)
	}
}

// Check is [linearizability.Check] with the object as the model. An operation
// that does not fit the module is a *history.Error. If an action cannot be
// evaluated in a state that the search reaches, Check returns an error that
// wraps an *eval.Error, and no verdict. The limits of options also interrupt an
// evaluation.
func (o *Object) Check(ctx context.Context, h *history.History, options linearizability.Options) (*linearizability.Verdict, error) {
	start := time.Now()
	if options.Timeout > 0 {
		var cancel context.CancelFunc
		ctx, cancel = context.WithTimeout(ctx, options.Timeout)
		defer cancel()
	}
	ctx, unlimit := linearizability.WithMemoryLimit(ctx, cmp.Or(options.Memory, linearizability.DefaultMemory))
	defer unlimit()
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()

	m := &objectModel{Object: o, cancel: cancel}
	defer context.AfterFunc(ctx, func() { m.stop.Store(true) })()
	var v *linearizability.Verdict
	err := m.prepare(h)
	if err == nil {
		v, err = linearizability.Check(ctx, m, h, options)
	}
	// A step that fails looks disabled to the engines, so their verdict is void.
	if failure := m.failure.Load(); failure != nil {
		err = *failure
	}
	if err == nil {
		return v, nil
	}
	if failed := (*eval.Error)(nil); !errors.As(err, &failed) || failed.Kind != eval.Interrupted {
		return nil, err
	}
	why := context.Cause(ctx).Error()
	if errors.Is(context.Cause(ctx), context.DeadlineExceeded) {
		why = "time limit reached"
	}
	return &linearizability.Verdict{
		Model: m, Consistency: options.Consistency, Operations: len(h.Operations),
		Why: why + " while evaluating " + o.file, Elapsed: time.Since(start),
	}, nil
}
