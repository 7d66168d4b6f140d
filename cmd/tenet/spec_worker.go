package main

import (
	"fmt"

	"github.com/spf13/cobra"

	"github.com/tenet-go/tenet/tla/check"
	"github.com/tenet-go/tenet/tla/tlc"
)

func newSpecWorker() *cobra.Command {
	var o tlc.Options
	var memory string
	command := &cobra.Command{
		Use:   "worker HOST:PORT",
		Args:  cobra.ExactArgs(1),
		Short: "Run a worker for TLC's distributed mode",
		Long: `Worker computes states for a server started with tenet spec check --engine tlc --serve HOST:PORT.
It gets the model from the server, and exits when the check has finished. It needs Java.

The server and the workers use Java RMI on all interfaces, without authentication or encryption.
Run them only on a trusted network.`,
		Example: "  tenet spec worker --memory 32GiB 10.0.0.1:10997",
		RunE: func(command *cobra.Command, args []string) (err error) {
			if o.Memory, err = parseBytes(memory); err != nil {
				return fmt.Errorf("--memory %q: expected a size such as 500MB or 8GiB", memory)
			} else if o.Workers < 0 || o.Workers > check.MaxWorkers {
				return fmt.Errorf("--workers %d: expected 0 to %d", o.Workers, check.MaxWorkers)
			}
			checker, err := tlc.Find(command.Context())
			if err != nil {
				return err
			}
			o.Out = command.ErrOrStderr()
			return checker.Work(command.Context(), args[0], o)
		},
	}
	command.Flags().IntVar(&o.Workers, "workers", 0, "number of threads (default: one per processor)")
	command.Flags().StringVar(&memory, "memory", "0", "size of the Java heap, such as 8GiB (0: Java's default)")
	return command
}
