package main

import (
	"errors"
	"fmt"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/tenet-go/tenet/host/transport"
	"github.com/tenet-go/tenet/replicated"
)

func newNode() *cobra.Command {
	command := &cobra.Command{
		Use:   "node",
		Args:  cobra.NoArgs,
		RunE:  func(command *cobra.Command, _ []string) error { return command.Help() },
		Short: "Operate the nodes of a replicated state machine",
		Long: `These commands operate clusters built on package replicated. The commands restore, inspect, log,
repair, recover, forget, detach and unblock work on the data directory of a stopped node. The others
connect to running nodes at their peer addresses. See docs/operate for the procedures. On a
kv/cluster, they operate the whole store: see docs/operate/cluster.md.`,
	}
	command.AddCommand(newNodeStatus(), newNodeBackup(), newNodeRestore(), newNodeInspect(), newNodeRecover(), newNodeRepair(), newNodeForget())
	command.AddCommand(newNodeMembers(), newNodeAdd(), newNodeRemove(), newNodePromote(), newNodeTransfer(), newNodeVerify())
	command.AddCommand(newNodeSplit(), newNodeMerge(), newNodeMove(), newNodeLog(), newNodeDetach(), newNodeCompact(), newNodeUnblock())
	command.AddCommand(newNodeInit(), newNodeActivate(), newNodeFinalize())
	return command
}

// connection has the flags of commands that connect to running nodes.
type connection struct {
	config   replicated.ClientConfig
	tls      replicated.TLS
	hasRoles bool
}

func (c *connection) register(command *cobra.Command) {
	flags := command.Flags()
	flags.StringVar(&c.config.Cluster, "cluster", "", `cluster name (default "tenet")`)
	registerGroup(flags, &c.config.Group)
	flags.StringVar(&c.tls.Cert, "cert", "", "enable TLS with this client certificate file")
	flags.StringVar(&c.tls.Key, "key", "", "private key file of the certificate")
	flags.StringVar(&c.tls.CA, "ca", "", "file with the trusted CA certificates")
	flags.BoolVar(&c.hasRoles, "cert-roles", true, "require the server's certificate to have a node role in this cluster")
	command.MarkFlagsRequiredTogether("cert", "key", "ca")
	command.PreRunE = func(*cobra.Command, []string) error {
		if flags.Changed("cert-roles") && c.hasRoles && c.tls.Cert == "" {
			return errors.New("--cert-roles needs --cert, --key and --ca")
		}
		return nil
	}
}

func registerGroup(flags *pflag.FlagSet, group *uint64) {
	flags.Uint64Var(group, "group", 1, "group ID of the application, if the process runs several")
}

// client returns the configuration that the flags stand for.
func (c *connection) client() replicated.ClientConfig {
	if c.tls.Cert != "" {
		c.tls.NoRoles = !c.hasRoles
		c.config.TLS = &c.tls
	}
	return c.config
}

// withClusterHint adds the remedy to the error of a command whose cluster name a
// node has refused.
func withClusterHint(command *cobra.Command, err error) error {
	if !errors.Is(err, transport.OtherCluster) || command.Flags().Lookup("cluster") == nil {
		return err
	}
	return fmt.Errorf("%w; check the address, or pass the cluster's name with --cluster", err)
}
