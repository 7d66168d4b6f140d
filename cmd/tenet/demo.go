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
		Long: `Demo starts five nodes of the key-value store as real processes, with clients that
read and write, and prints the URL of a page. There you can kill, pause and partition
nodes, and replace their disks. The page shows whether the clients' history is
linearizable.

The demo listens only on loopback, and removes its files when it ends. It needs
Linux or macOS. Press Ctrl-C to stop it.`,
		Example: `  tenet demo
  tenet demo --listen 127.0.0.1:8080`,
	}
	listen := command.Flags().String("listen", "", "loopback `address` of the page (default a free port of 127.0.0.1)")
	command.RunE = func(command *cobra.Command, _ []string) error {
		return demo.Run(command.Context(), *listen, command.OutOrStdout(), command.ErrOrStderr())
	}
	return command
}
