package ledger

import (
	"context"
	"errors"
	"slices"
	"time"

	"github.com/tenet-go/tenet/internal/harness/service"
	"github.com/tenet-go/tenet/replicated"
)

// finalRead is the property that a read after ErrUnknown, through the same node or
// client, shows the command unless that is never applied.
const finalRead = "a read after ErrUnknown is final"

// doubts has the commands of a ledger that have ended with ErrUnknown.
type doubts struct {
	// unread has those that no read has followed yet, by node or client.
	unread map[any][]int
	// missed has the reader of each command that such a read has not shown.
	missed map[int]string
}

func newDoubts() doubts { return doubts{unread: map[any][]int{}, missed: map[int]string{}} }

// sessionOwner returns the node or client through which c calls, or nil if that is not
// known to stay the same.
func sessionOwner(c *service.Client) any {
	switch c.Local.(type) {
	case *node, *remote:
		return c.Local
	}
	return nil
}

func (l *ledger) recordDoubt(c *service.Client, id int) {
	if owner := sessionOwner(c); owner != nil {
		l.doubts.unread[owner] = append(l.doubts.unread[owner], id)
	}
}

// beginRead returns the check for the position that a read of c has seen.
func (l *ledger) beginRead(c *service.Client) (check func(seen int)) {
	owner, d := sessionOwner(c), l.doubts // a restore replaces l.doubts
	ids, restores := slices.Clone(d.unread[owner]), l.restores
	return func(seen int) {
		if len(ids) == 0 || l.restores != restores {
			return
		}
		for _, id := range ids {
			if position := l.positions[id]; position == 0 {
				d.missed[id] = c.Name
			} else if position > seen {
				l.w.Failf(finalRead, "a later read at %s does not show %v", c.Name, l.entries[position])
			}
		}
		d.unread[owner] = slices.DeleteFunc(d.unread[owner], func(id int) bool { return slices.Contains(ids, id) })
	}
}

// checkMissed is called when a command is first applied.
func (l *ledger) checkMissed(e entry) {
	if reader, missed := l.doubts.missed[e.id]; missed {
		l.w.Failf(finalRead, "%v is applied, although a later read at %s has not shown it", e, reader)
	}
}

// doAndAwait gives a command too little time, and then waits for it with its error.
func (w *full) doAndAwait(ctx context.Context, c *service.Client, cmd command) error {
	short, cancel := c.WithTimeout(ctx, w.Election()/time.Duration(1+cmd.ID%200))
	defer cancel()
	to := callerOf(c, cmd.Group)
	asTyped := w.ownApp() && cmd.Padding < 16
	return w.sendBy(c, cmd, func(encoded string) (string, error) {
		switch {
		case asTyped && cmd.ID%3 == 0:
			results := typed.DoBatch(short, to, [][]byte{[]byte(encoded)})
			typed.AwaitBatch(ctx, results)
			return untyped(results[0].Value, results[0].Err)
		case asTyped && cmd.ID%3 == 1:
			result, err := typed.Do(short, to, []byte(encoded))
			if err != nil {
				result, err = typed.Await(ctx, err)
			}
			return untyped(result, err)
		}
		result, err := to.Do(short, encoded)
		if errors.Is(err, replicated.ErrUnknown) {
			return replicated.Await(ctx, err)
		}
		return result, err
	})
}
