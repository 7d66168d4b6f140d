package kv

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"maps"
	"slices"

	"github.com/tenet-go/tenet/internal/harness/service"
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/replicated"
)

// voters is how many there are beside spares.
const voters = 3

func logOf(c *service.Client) *replicated.Node { return c.Local.(Node).Log }

func leader(c *service.Client) machine.NodeID {
	id, _ := logOf(c).Leader()
	return id
}

func votersAt(c *service.Client) (ids []machine.NodeID) {
	for _, m := range logOf(c).Members() {
		if m.Kind == replicated.Voter {
			ids = append(ids, m.ID)
		}
	}
	return ids
}

// needs returns a majority of the voters.
func (w *workload) needs(*service.Client) []service.Quorum {
	for _, id := range w.Serving() {
		if c := w.Client(id); c != nil && len(votersAt(c)) > 0 {
			return []service.Quorum{service.Majority(votersAt(c))}
		}
	}
	return []service.Quorum{service.Majority(w.Members())}
}

func members(_ context.Context, c *service.Client) ([]machine.NodeID, error) { return votersAt(c), nil }

func change(ctx context.Context, c *service.Client, peers replicated.Peers) (err error) {
	var all []replicated.Member
	for _, id := range slices.Sorted(maps.Keys(peers)) {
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

func (w *workload) redundant(_ context.Context, c *service.Client) error {
	ids := votersAt(c)
	for _, id := range ids {
		if !slices.Contains(w.Serving(), id) {
			return fmt.Errorf("node %d is a voter, and does not serve", id)
		}
	}
	if len(ids) < voters {
		return fmt.Errorf("the voters are %v, and the serving nodes %v", ids, w.Serving())
	}
	return nil
}

// administer transfers leadership.
func (w *workload) administer(ctx context.Context, c *service.Client) (err error) {
	if to := pick(w, w.Members()...); c.ID == 0 {
		c.Block(func() { err = c.Local.(remote).conn.Transfer(ctx, to) })
	} else {
		c.Block(func() { err = logOf(c).Transfer(ctx, to) })
	}
	return err
}

func (w *workload) backup(ctx context.Context, c *service.Client) (_ *service.Backup, err error) {
	var data bytes.Buffer
	rewind := w.beforeBackup()
	if c.ID == 0 {
		c.Block(func() { err = c.Local.(remote).backup(ctx, &data) })
	} else {
		c.Block(func() { err = logOf(c).Backup(ctx, &data) })
	}
	if err != nil {
		return nil, err
	}
	info, err := replicated.CheckBackup(bytes.NewReader(data.Bytes()))
	if err != nil {
		w.Failf(service.APIContract, "the backup from %s is invalid: %v", c.Name, err)
	}
	return &service.Backup{
		Rewind:  func() { rewind(info.Index) },
		Prepare: func(p *service.Process) error { return replicated.Restore(p.Config, bytes.NewReader(data.Bytes())) },
	}, err
}

func (r remote) backup(ctx context.Context, to io.Writer) error {
	all, err := r.conn.Members(ctx)
	if err == nil {
		_, err = replicated.FetchBackup(ctx, all[0].Address, replicated.ClientConfig{Network: r.network}, to)
	}
	return err
}
