package ledger

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/tenet-go/tenet/internal/harness/service"
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/replicated"
	"github.com/tenet-go/tenet/rsm"
)

// doubler is the application of a group that is created and destroyed. It has no state.
type doubler struct{ checksum }

var doubling = replicated.Typed[int, int]{Errors: []error{errOdd}}

func double(n int) (int, error) {
	if n%2 == 1 {
		return 0, errOdd
	}
	return 2 * n, nil
}

func (*doubler) Query(query string) string { return doubling.Apply(query, double) }

func (*doubler) ApplyBatch(batch []rsm.Call) error {
	return doubling.ApplyBatch(batch, func(_ uint64, n int) (int, error) { return double(n) })
}

// checkGroups creates a further group at a node that has a Server, and destroys it.
func (w *full) checkGroups(ctx context.Context, c *service.Client) error {
	if s := nodeOf(c).server; s != nil {
		return call(c, func() error { return tryGroup(ctx, s) })
	}
	return nil
}

func tryGroup(ctx context.Context, s *replicated.Server) error {
	const group = 100
	config := s.Config()
	if err := s.DeclareNew(group); err != nil { // or a repaired node would not elect itself
		return err
	}
	g, err := s.Create(ctx, group, []machine.NodeID{config.ID}, &doubler{})
	if err != nil {
		return err
	}
	client := replicated.NewClient([]string{config.Peers[config.ID]}, config.Client(group))
	if err := errors.Join(tryDoubler(ctx, g, client), client.Close()); err != nil {
		return err
	}
	if !slices.Equal(s.Groups(), []uint64{group}) {
		return fmt.Errorf("after Create, the groups are %v", s.Groups())
	}
	if err := s.Destroy(ctx, group); err != nil {
		return err
	}
	if g.Err() == nil || len(s.Groups()) > 0 || !s.Host().Destroyed(group) {
		return fmt.Errorf("after Destroy, the group is not gone: the groups are %v", s.Groups())
	}
	if _, err := s.Start(ctx, group, &doubler{}); !errors.Is(err, replicated.ErrDestroyed) {
		return errors.Join(errors.New("after Destroy, Start does not return ErrDestroyed"), err)
	}
	return nil
}

func tryDoubler(ctx context.Context, g *replicated.Node, client *replicated.Client) error {
	if _, err := doubling.Do(ctx, g, 1); !errors.Is(err, errOdd) {
		return errors.Join(errors.New("an odd number is not rejected"), err)
	}
	if n, err := doubling.Do(ctx, client, 2); err != nil || n != 4 {
		return errors.Join(fmt.Errorf("a command doubles 2 to %d", n), err)
	}
	if n, err := doubling.Query(ctx, client, 4); err != nil || n != 8 {
		return errors.Join(fmt.Errorf("a query doubles 4 to %d", n), err)
	}
	return nil
}
