package main

import (
	"errors"
	"fmt"

	"github.com/spf13/cobra"

	"github.com/tenet-go/tenet/replicated"
)

// detachWarning explains what happens to an original.
const detachWarning = `Detach turns a COPY of a data directory, such as a disk snapshot, into the only node of an independent
cluster with another name. The node forgets all its peers, and the original cluster rejects it.
This cannot be undone, and a copy cannot be told from its original: if DIR is the original, its
cluster loses that node.
`

func newNodeDetach() *cobra.Command {
	var c replicated.Config
	var copyOf string
	var yes bool
	command := &cobra.Command{
		Use:   "detach --dir DIR --copy-of NAME --cluster NEW_NAME",
		Short: "Turn a copy of a data directory into an independent cluster, such as for staging",
		Long: detachWarning + `
The command asks for confirmation. Without a terminal, pass --yes. If it is interrupted, repeat it.`,
		Example: `  tenet node detach --dir /mnt/snapshot --copy-of tenet --cluster staging`,
		Args:    cobra.NoArgs,
		RunE: func(command *cobra.Command, _ []string) error {
			if c.Cluster == "" || c.Cluster == copyOf {
				return fmt.Errorf("nothing was done: --cluster is %q, expected a new name that differs from --copy-of", c.Cluster)
			}
			if err := refuseStore(c.Dir, "restore a backup with another --cluster"); err != nil {
				return err
			}
			out := command.OutOrStdout()
			if !yes {
				fmt.Fprint(out, detachWarning)
				fmt.Fprintf(out, "Is %s a copy, which no node of cluster %q needs?\n", c.Dir, copyOf)
				if err := confirm(command); err != nil {
					return err
				}
			}
			if err := replicated.Detach(c, copyOf); err != nil {
				return err
			}
			left, err := replicated.Inspect(c)
			if err != nil {
				return err
			}
			fmt.Fprintf(out, "%s is now node %d of cluster %q. Start it with that cluster name, and without the peers "+
				"or seeds of the original. Then add new nodes\n", c.Dir, left.Node, left.Cluster)
			return nil
		},
	}
	flags := command.Flags()
	flags.StringVar(&c.Dir, "dir", "", "the copy of a data directory")
	flags.StringVar(&copyOf, "copy-of", "", "name of the cluster from which it was copied, as inspect shows it")
	flags.StringVar(&c.Cluster, "cluster", "", "name of the new cluster")
	flags.BoolVar(&yes, "yes", false, "do not ask for confirmation")
	err := errors.Join(command.MarkFlagRequired("dir"), command.MarkFlagRequired("copy-of"), command.MarkFlagRequired("cluster"))
	if err != nil {
		panic(err) // the flags were defined above
	}
	return command
}
