package main

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"slices"
	"sync"
	"text/tabwriter"
	"time"

	"github.com/spf13/cobra"

	"github.com/tenet-go/tenet/host/transport"
	"github.com/tenet-go/tenet/internal/clusterid"
	"github.com/tenet-go/tenet/internal/lookup"
	"github.com/tenet-go/tenet/kv/cluster"
	"github.com/tenet-go/tenet/replicated"
)

// nodeStatus is one node's response, or the error if it did not respond.
type nodeStatus struct {
	Address string             `json:"address"`
	Status  *replicated.Status `json:"status,omitempty"`
	Error   string             `json:"error,omitempty"`
	// Store is set for a node of a kv/cluster.
	Store *cluster.Status `json:"store,omitempty"`

	// otherCluster means that the node has refused the cluster name.
	otherCluster bool
}

func newNodeStatus() *cobra.Command {
	var to connection
	var asJSON bool
	var timeout time.Duration
	command := &cobra.Command{
		Use:   "status ADDRESS...",
		Short: "Show the status of running nodes",
		Long: `Status prints one row per node, followed by any problems that need attention. For a kv/cluster,
it then asks all members, and prints their replicas and the map of the shards.
The exit code is 2 if a node does not respond, or if the nodes belong to different clusters. Two leaders
in one cluster are not an error: during an election, the old one may not yet know that it was replaced.`,
		Example: `  tenet node status 10.0.0.1:7001 10.0.0.2:7001 10.0.0.3:7001`,
		Args:    cobra.MinimumNArgs(1),
		RunE: func(command *cobra.Command, addresses []string) error {
			ctx := command.Context()
			if command.Flags().Changed("timeout") { // then it also limits slow lookups
				var cancel context.CancelFunc
				ctx, cancel = context.WithTimeout(ctx, timeout)
				defer cancel()
			}
			answers, store := askAll(ctx, timeout, addresses, to.client())
			for i := range answers {
				answers[i].Store = store.byAddress[answers[i].Address]
			}
			write := writeNodes
			if asJSON {
				write = writeNodesJSON
			}
			if err := write(command.OutOrStdout(), answers); err != nil {
				return err
			}
			if out := command.OutOrStdout(); store.Status != nil && !asJSON {
				fmt.Fprintln(out)
				err := store.writeNodes(out)
				fmt.Fprintln(out)
				if err := errors.Join(err, store.writeShards(out)); err != nil {
					return err
				}
			}
			return errors.Join(checkOneCluster(answers), checkAllResponded(answers))
		},
	}
	to.register(command)
	command.Flags().BoolVar(&asJSON, "json", false, "print the full status as JSON")
	command.Flags().DurationVar(&timeout, "timeout", 5*time.Second, "time limit for the responses")
	return command
}

// askAll fetches the status of the nodes, and of their store if they have one. timeout
// does not count a slow lookup.
func askAll(ctx context.Context, timeout time.Duration, addresses []string, c replicated.ClientConfig) (answers []nodeStatus, store *storeView) {
	_ = lookup.Within(ctx, nil, timeout, func(ctx context.Context) error { // answers has the errors
		stores := make(chan *storeView, 1)
		go func() { stores <- askStore(ctx, addresses, c) }()
		answers = askNodes(ctx, addresses, c)
		store = <-stores
		return errors.Join(checkAllResponded(answers), ctx.Err())
	})
	return answers, store
}

// checkAllResponded returns an error unless each node has sent its status.
func checkAllResponded(answers []nodeStatus) error {
	silent, refusing := 0, 0
	for _, a := range answers {
		switch {
		case a.otherCluster:
			refusing++
		case a.Status == nil:
			silent++
		}
	}
	var errs []error
	if silent > 0 {
		errs = append(errs, fmt.Errorf("%d of %d nodes did not respond", silent, len(answers)))
	}
	if refusing > 0 {
		errs = append(errs, fmt.Errorf("%d of %d nodes belong to %w", refusing, len(answers), transport.OtherCluster))
	}
	return errors.Join(errs...)
}

// checkOneCluster returns an error if the nodes are of different clusters.
func checkOneCluster(answers []nodeStatus) error {
	answers = slices.DeleteFunc(slices.Clone(answers), func(a nodeStatus) bool { return a.Status == nil || a.Status.Waiting != "" })
	for i, a := range answers {
		for _, b := range answers[:i] {
			s, t := b.Status, a.Status
			both := fmt.Sprintf("node %d at %s and node %d at %s", s.ID, b.Address, t.ID, a.Address)
			switch {
			case !slices.Equal(s.FirstNodes, t.FirstNodes):
				return fmt.Errorf("%s belong to two clusters, with the initial members %v and %v: stop the wrong one", both, s.FirstNodes, t.FirstNodes)
			case s.Origin != t.Origin:
				return fmt.Errorf("%s belong to two clusters, created from different backups or recoveries: stop the wrong one", both)
			case clusterid.Differ(s.ClusterID, t.ClusterID):
				return fmt.Errorf("%s belong to two clusters, with the IDs %q and %q: stop the wrong one", both, s.ClusterID, t.ClusterID)
			case s.Role != "leader" || t.Role != "leader":
			case s.ID == t.ID && ownAddress(s) != ownAddress(t): // one node may be listed twice
				return fmt.Errorf("%s are leaders of two different clusters: stop the wrong one", both)
			}
		}
	}
	return nil
}

// ownAddress returns the address that a node has for itself.
func ownAddress(s *replicated.Status) string {
	for _, m := range s.Members {
		if m.ID == s.ID {
			return m.Address
		}
	}
	return ""
}

// askNodes fetches the status of all nodes concurrently.
func askNodes(ctx context.Context, addresses []string, c replicated.ClientConfig) []nodeStatus {
	answers := make([]nodeStatus, len(addresses))
	var asking sync.WaitGroup
	for i, address := range addresses {
		asking.Go(func() {
			answers[i].Address = address
			s, err := replicated.FetchStatus(ctx, address, c)
			if err != nil {
				answers[i].Error = err.Error()
				answers[i].otherCluster = errors.Is(err, transport.OtherCluster)
				return
			}
			answers[i].Status = &s
		})
	}
	asking.Wait()
	return answers
}

func writeNodesJSON(w io.Writer, answers []nodeStatus) error {
	out := json.NewEncoder(w)
	out.SetIndent("", "  ")
	return out.Encode(answers)
}

func writeNodes(w io.Writer, answers []nodeStatus) error {
	table := tabwriter.NewWriter(w, 0, 0, 2, ' ', 0)
	fmt.Fprintln(table, "ADDRESS\tNODE\tROLE\tTERM\tLEADER\tAPPLIED\tCOMMITTED\tLAST\tSNAPSHOT\tCOMPARED\tVERSION\tREQUIRED")
	for _, a := range answers {
		s := a.Status
		if s == nil {
			why := "no response"
			if a.otherCluster {
				why = "another cluster"
			}
			fmt.Fprintf(table, "%s\t?\t%s\t\t\t\t\t\t\t\t\t\n", a.Address, why)
			continue
		}
		leader := "?"
		if s.Leader != 0 {
			leader = fmt.Sprint(s.Leader)
		}
		role := s.Role
		for _, m := range s.Members {
			if m.ID == s.ID && m.Kind != replicated.Voter.String() {
				role = m.Kind
			}
		}
		fmt.Fprintf(table, "%s\t%d\t%s\t%d\t%s\t%d\t%d\t%d\t%d\t%d\t%d\t%d\n", a.Address, s.ID, role, s.Term, leader,
			s.Applied, s.Committed, s.Last, s.Snapshot, s.Compared, s.Version, s.RequiredVersion)
	}
	if err := table.Flush(); err != nil {
		return err
	}
	for _, a := range answers {
		if a.Status == nil {
			fmt.Fprintln(w, a.Error)
			continue
		}
		for _, problem := range a.Status.Problems() {
			fmt.Fprintf(w, "node %d: %s\n", a.Status.ID, problem)
		}
	}
	for _, a := range answers {
		if a.Status != nil && a.Status.PortClosed != "" {
			fmt.Fprintf(w, "note: node %d: %s\n", a.Status.ID, a.Status.PortClosed)
		}
	}
	// This is no problem, and the same at all nodes.
	for _, a := range answers {
		if a.Status != nil && a.Status.FinalizationDue != "" {
			fmt.Fprintln(w, "note:", a.Status.FinalizationDue)
			break
		}
	}
	return nil
}
