package main

import (
	"github.com/spf13/cobra"

	"github.com/tenet-go/tenet/tla"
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
