package main

import (
	"context"
	"errors"
	"fmt"
	"net"
	"os"
	"path/filepath"
	"strings"

	"github.com/spf13/cobra"

	"github.com/tenet-go/tenet/internal/datadir"
	"github.com/tenet-go/tenet/internal/fileerr"
	"github.com/tenet-go/tenet/internal/unblock"
)

func newNodeUnblock() *cobra.Command {
	var dir string
	var yes, force bool
	command := &cobra.Command{
		Use:     "unblock --dir DIR REASON",
		Short:   "Remove the record with which a stopped node keeps itself from serving",
		Long:    unblockHelp(),
		Example: `  tenet node unblock --dir data/1 rivals`,
		Args:    cobra.ExactArgs(1),
		RunE: func(command *cobra.Command, args []string) error {
			// Opening the directory would create it.
			if _, err := os.Stat(dir); err != nil {
				return fmt.Errorf("--dir: %w", fileerr.Explain(err))
			}
			// Any other directory would get a lock file, and the verdict that nothing blocks it.
			if _, err := os.Lstat(filepath.Join(dir, "LOCK")); errors.Is(err, os.ErrNotExist) {
				return fmt.Errorf("--dir: no node has run in %s, since it has no file LOCK: pass the node's own data directory", dir)
			}
			folder, err := datadir.OpenAsOwner(dir, nil)
			if err != nil {
				return err
			}
			out := command.OutOrStdout()
			config := unblock.Config{Folder: folder}
			config.Confirm = func(description string) error {
				fmt.Fprint(out, description)
				if yes {
					return nil
				}
				return confirm(command)
			}
			if !force {
				config.Dial = func(ctx context.Context, address string) (net.Conn, error) {
					return new(net.Dialer).DialContext(ctx, "tcp", address)
				}
			}
			err = unblock.Run(command.Context(), config, args[0])
			if errors.Is(err, unblock.ErrResponds) {
				return fmt.Errorf("%w, or pass --force if another node has that address now", err)
			} else if err != nil {
				return fileerr.Explain(err)
			}
			fmt.Fprintf(out, "%s: done; the node's next start shows whether that was all\n", dir)
			return nil
		},
	}
	flags := command.Flags()
	flags.StringVar(&dir, "dir", "", "data directory of the node")
	flags.BoolVar(&yes, "yes", false, "do not ask for confirmation")
	flags.BoolVar(&force, "force", false, "with the reason rivals, do not check whether the other cluster's addresses accept connections")
	if err := command.MarkFlagRequired("dir"); err != nil {
		panic(err) // the flag was defined above
	}
	return command
}

func unblockHelp() string {
	var help strings.Builder
	help.WriteString("Use unblock only when the node's error, or docs/operate/failures.md, names it. REASON is one of:\n\n")
	for _, r := range unblock.Reasons() {
		fmt.Fprintf(&help, "  %-10s  %s\n", r.Name, r.Summary)
	}
	help.WriteString(`
The command checks that the node is stopped, and that its data directory is in that state. It then shows
the files and the risk, and asks for confirmation. Without a terminal, pass --yes.`)
	return help.String()
}
