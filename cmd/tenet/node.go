package main

import (
	"errors"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/tenet-go/tenet/replicated"
)

func newNode() *cobra.Command {
	command := &cobra.Command{
		Use:   "node",
		Args:  cobra.NoArgs,
		RunE:  func(command *cobra.Command, _ []string) error { return command.Help() },
		Short: "Look after the nodes of a replicated state machine",
		Long: `These commands are for operators of programs that use package replicated. restore, inspect, repair,
recover and forget work on the data directories of stopped nodes. The others call running nodes, at
the addresses at which these listen for each other. docs/operating.md says when to use which.`,
	}
	command.AddCommand(newNodeStatus(), newNodeBackup(), newNodeRestore(), newNodeInspect(), newNodeRecover(), newNodeRepair(), newNodeForget())
	command.AddCommand(newNodeMembers(), newNodeAdd(), newNodeRemove(), newNodePromote(), newNodeTransfer())
	return command
}

// connection has the flags of commands that connect to running nodes.
type connection struct {
	config replicated.ClientConfig
	tls    replicated.TLS
}

func (c *connection) register(command *cobra.Command) {
	flags := command.Flags()
	flags.StringVar(&c.config.Cluster, "cluster", "", `name of the cluster (default "tenet")`)
	registerGroup(flags, &c.config.Group)
	flags.StringVar(&c.tls.Cert, "cert", "", "encrypt the connection: file of the own certificate")
	flags.StringVar(&c.tls.Key, "key", "", "file of the certificate's key")
	flags.StringVar(&c.tls.CA, "ca", "", "file of the authorities whose certificates are believed")
	flags.BoolVar(&c.tls.Roles, "cert-roles", false, "accept only a server whose certificate has the role of a node of the cluster")
	command.MarkFlagsRequiredTogether("cert", "key", "ca")
	command.PreRunE = func(*cobra.Command, []string) error {
		if c.tls.Roles && c.tls.Cert == "" {
			return errors.New("--cert-roles needs --cert, --key and --ca")
		}
		return nil
	}
}

func registerGroup(flags *pflag.FlagSet, group *uint64) {
	flags.Uint64Var(group, "group", 1, "number of the application, where a process has several")
}

// client returns the configuration that the flags stand for.
func (c *connection) client() replicated.ClientConfig {
	if c.tls.Cert != "" {
		c.config.TLS = &c.tls
	}
	return c.config
}
