package lock

import (
	"bytes"
	"context"
	"fmt"
	"slices"

	"github.com/tenet-go/tenet/internal/harness/service"
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/replicated"
)

func leader(c *service.Client) (id machine.NodeID) {
	c.Block(func() { id, _ = c.Local.(node).Leader() })
	return id
}

func (w *workload) transfer(ctx context.Context, c *service.Client) (err error) {
	type leadership interface {
		Transfer(context.Context, machine.NodeID) error
	}
	to := pick(w.Run, w.Members()...)
	c.Block(func() { err = c.Local.(leadership).Transfer(ctx, to) })
	return err
}

func change(ctx context.Context, c *service.Client, peers replicated.Peers) (err error) {
	var voters []replicated.Member
	for _, id := range peers.IDs() {
		voters = append(voters, replicated.Member{ID: id, Address: peers[id]})
	}
	c.Block(func() { err = c.Local.(node).Change(ctx, voters...) })
	return err
}

func members(_ context.Context, c *service.Client) (ids []machine.NodeID, _ error) {
	for _, m := range c.Local.(node).Members() {
		ids = append(ids, m.ID)
	}
	return ids, nil
}

func spare(ctx context.Context, c *service.Client, spares []machine.NodeID) (err error) {
	for _, id := range spares {
		if c.Block(func() { err = c.Local.(node).Demote(ctx, id) }); err != nil {
			return err
		}
	}
	return nil
}

func (w *workload) redundant(_ context.Context, c *service.Client) error {
	all, serving := c.Local.(node).Members(), 0
	for _, m := range all {
		if m.Kind == replicated.Voter && slices.Contains(w.Serving(), m.ID) {
			serving++
		}
	}
	if serving < 3 {
		return fmt.Errorf("%d voters serve, and the members are %v", serving, all)
	}
	return nil
}

func (w *workload) backup(ctx context.Context, c *service.Client) (_ *service.Backup, err error) {
	var data bytes.Buffer
	c.Block(func() {
		switch local := c.Local.(type) {
		case node:
			err = local.Backup(ctx, &data)
		case remote:
			_, err = replicated.FetchBackup(ctx, local.process.Addresses()[0], replicated.ClientConfig{Network: local.process.Config.Network}, &data)
		}
	})
	if err != nil {
		return nil, err
	}
	info, err := replicated.CheckBackup(bytes.NewReader(data.Bytes()))
	return &service.Backup{
		Rewind:  func() { w.rewind(info.Index) },
		Prepare: func(p *service.Process) error { return replicated.Restore(p.Config, bytes.NewReader(data.Bytes())) },
	}, err
}
