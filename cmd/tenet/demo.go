package main

import (
	"github.com/spf13/cobra"

	"github.com/tenet-go/tenet/cmd/tenet/internal/demo"
)

func newDemo() *cobra.Command {
	command := &cobra.Command{
		Use:   "demo",
		Args:  cobra.NoArgs,
		Short: "Run a cluster under load, and break it in your browser",
		Long:  demo.Help,
		Example: `  tenet demo
  tenet demo --listen 127.0.0.1:8080`,
	}
	listen := command.Flags().String("listen", "", demo.ListenUsage)
	command.RunE = func(command *cobra.Command, _ []string) error {
		return demo.Run(command.Context(), *listen, command.OutOrStdout(), command.ErrOrStderr())
	}
	return command
}
