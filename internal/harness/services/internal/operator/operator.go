// Package operator administers a service that runs on one replicated log, for
// Tenet's own tests. Its nodes must be cluster.Grouped, and its remote clients must
// embed a [Connection].
package operator

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"

	"github.com/tenet-go/tenet/internal/harness/service"
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/replicated"
)

// Think replaces the common setting, and makes busy clusters rare. Those are slow to
// simulate, and test the log more than its application.
var Think = service.Choice("think", strings.Repeat("600ms 600ms 200ms ", 5)+"60ms")

// Operator is the operator of one run.
type Operator struct {
	Run *service.Run
	// BeforeBackup is cluster.Application.Backup.
	BeforeBackup func() (rewind func(index uint64))
}

// Complete sets the administrative functions of a workload, and returns it.
func (o Operator) Complete(w *service.Workload) *service.Workload {
	w.Leader, w.Members, w.Change, w.Spare = leader, members, change, spare
	w.Administer, w.Backup, w.Redundant = o.transfer, o.backup, o.redundant
	return w
}

// Connection is that of a program outside the cluster.
type Connection struct {
	*replicated.Client
	config replicated.ClientConfig
}

// Dial connects a program to the cluster.
func Dial(ctx context.Context, p *service.Process) (Connection, error) {
	config := replicated.ClientConfig{Network: p.Config.Network}
	client, err := replicated.Dial(ctx, p.Addresses(), config)
	return Connection{client, config}, err
}

// Backup fetches a backup from the first member.
func (c Connection) Backup(ctx context.Context, to io.Writer) error {
	all, err := c.Members(ctx)
	if err == nil {
		_, err = replicated.FetchBackup(ctx, all[0].Address, c.config, to)
	}
	return err
}

// console is what a node and a Connection have in common.
type console interface {
	Transfer(context.Context, machine.NodeID) error
	Backup(context.Context, io.Writer) error
}

func consoleOf(c *service.Client) console {
	if c.ID == 0 {
		return c.Local.(console)
	}
	return logOf(c)
}

func logOf(c *service.Client) *replicated.Node {
	return c.Local.(interface{ Groups() []*replicated.Node }).Groups()[0]
}

func leader(c *service.Client) machine.NodeID {
	id, _ := logOf(c).Leader()
	return id
}

func voters(c *service.Client) (ids []machine.NodeID) {
	for _, m := range logOf(c).Members() {
		if m.Kind == replicated.Voter {
			ids = append(ids, m.ID)
		}
	}
	return ids
}

// Needs is the Probe.Needs of a call that needs a majority of the voters.
func (o Operator) Needs(*service.Client) []service.Quorum {
	for _, id := range o.Run.Serving() {
		if c := o.Run.Client(id); c != nil && len(voters(c)) > 0 {
			return []service.Quorum{service.Majority(voters(c))}
		}
	}
	return []service.Quorum{service.Majority(o.Run.Members())}
}

func members(_ context.Context, c *service.Client) ([]machine.NodeID, error) { return voters(c), nil }

func change(ctx context.Context, c *service.Client, peers replicated.Peers) (err error) {
	var all []replicated.Member
	for _, id := range peers.IDs() {
		all = append(all, replicated.Member{ID: id, Kind: replicated.Voter, Address: peers[id]})
	}
	c.Block(func() { err = logOf(c).Change(ctx, all...) })
	return err
}

func spare(ctx context.Context, c *service.Client, spares []machine.NodeID) (err error) {
	for _, id := range spares {
		c.Block(func() { err = errors.Join(err, logOf(c).Demote(ctx, id)) })
	}
	return err
}

// redundant demands at least three voters, all of which serve.
func (o Operator) redundant(_ context.Context, c *service.Client) error {
	ids, serving := voters(c), o.Run.Serving()
	for _, id := range ids {
		if !slices.Contains(serving, id) {
			return fmt.Errorf("node %d is a voter, and does not serve", id)
		}
	}
	if len(ids) < 3 {
		return fmt.Errorf("the voters are %v, and the serving nodes %v", ids, serving)
	}
	return nil
}

func (o Operator) transfer(ctx context.Context, c *service.Client) (err error) {
	ids := o.Run.Members()
	to := ids[c.Rand().IntN(len(ids))]
	c.Block(func() { err = consoleOf(c).Transfer(ctx, to) })
	return err
}

func (o Operator) backup(ctx context.Context, c *service.Client) (_ *service.Backup, err error) {
	var data bytes.Buffer
	rewind := o.BeforeBackup()
	if c.Block(func() { err = consoleOf(c).Backup(ctx, &data) }); err != nil {
		return nil, err
	}
	info, err := replicated.CheckBackup(bytes.NewReader(data.Bytes()))
	if err != nil {
		o.Run.Failf(service.APIContract, "the backup from %s is invalid: %v", c.Name, err)
	}
	return &service.Backup{
		Rewind:  func() { rewind(info.Index) },
		Prepare: func(p *service.Process) error { return replicated.Restore(p.Config, bytes.NewReader(data.Bytes())) },
	}, err
}
