package main

import (
	"context"

	"github.com/spf13/cobra"

	"github.com/tenet-go/tenet/tla"
	"github.com/tenet-go/tenet/tla/check"
	"github.com/tenet-go/tenet/tla/syntax"
)

// load loads the model of a check. Random walks are useful without liveness too,
// so they leave out temporal properties that the engine cannot compile, unless
// --temporal asks for them.
func (f *specCheckFlags) load(command *cobra.Command, config string, options []tla.Option) (m *tla.Model, warnings []string, err error) {
	m, err = tla.Load(disk{}, config, options...)
	if err == nil || f.simulate == 0 || command.Flags().Changed("temporal") {
		return m, nil, err
	}
	m, again := tla.Load(disk{}, config, append(options, tla.LeaveOutTemporal())...)
	if again != nil {
		return nil, nil, again
	}
	return m, []string{"The walks cannot check liveness: " + withoutGoNames(err) + "."}, nil
}

const generateWarning = `The assumptions hold only if TLCGet("config").mode is "generate", so the walks used that mode: pass -generate.`

// simulateModel takes random walks. Up to release 6, the mode of every simulation
// was "generate". A specification that assumes this mode therefore gets it.
func simulateModel(ctx context.Context, m *tla.Model, o check.SimulateOptions) (*check.Result, error) {
	r, err := m.Simulate(ctx, o)
	if err != nil || o.Generate || r.Verdict != check.AssumptionFalse || !readsConfig(m) {
		return r, err
	}
	o.Generate = true
	generated, err := m.Simulate(ctx, o)
	if err != nil {
		return nil, err
	}
	if generated.Verdict == check.AssumptionFalse {
		return r, nil
	}
	generated.Warnings = append(generated.Warnings, generateWarning)
	return generated, nil
}

// readsConfig reports whether a specification uses TLCGet("config").
func readsConfig(m *tla.Model) bool {
	for _, use := range m.Spec.Info.Uses {
		if use.Object == nil || use.Object.Name != "TLCGet" || len(use.Args) != 1 {
			continue
		}
		if key, ok := use.Args[0].(*syntax.String); ok && key.Value == "config" {
			return true
		}
	}
	return false
}
