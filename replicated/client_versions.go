package replicated

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"slices"
	"time"

	"github.com/tenet-go/tenet/replicated/internal/appversion"
	"github.com/tenet-go/tenet/replicated/internal/backoff"
	"github.com/tenet-go/tenet/replicated/internal/session"
	"github.com/tenet-go/tenet/replicated/internal/stream"
	"github.com/tenet-go/tenet/rsm"
)

// DoVersion is like [Node.DoVersion]. The node that the client is connected to
// checks the versions.
func (c *Client) DoVersion(ctx context.Context, version uint64, command string) (string, error) {
	if err := c.require(ctx, version); err != nil {
		return "", session.GaveUp(rsm.NotApplied, err)
	}
	return c.Do(ctx, command)
}

// require returns nil once a committed entry requires at least this version.
func (c *Client) require(ctx context.Context, version uint64) error {
	var retry backoff.Delay
	for {
		l, err := c.remote.Finder.Connected(ctx)
		if err != nil {
			return err
		}
		if l.RequiredVersion.Load() >= version {
			return nil
		}
		// The node checks the versions before it proposes the entry: see requireFor.
		o, err := c.remote.ProposeAt(ctx, l, appversion.Entry(version), time.Time{})
		switch {
		case err != nil:
			return err
		case o.Kind == rsm.Applied:
			appversion.Raise(&l.RequiredVersion, version)
			return nil
		case o.Kind == rsm.Malformed:
			return appversion.Error(o.Result)
		}
		if err := retry.Wait(ctx, c.rt, c.remote.Finder.Context().Done()); err != nil {
			return err
		}
	}
}

// Verify is like [Node.Verify]. With TLS, it needs the role admin.
func (c *Client) Verify(ctx context.Context) (v Verification, err error) {
	l, err := c.remote.Finder.Connected(ctx)
	if err != nil {
		return v, err
	}
	others := slices.DeleteFunc(c.remote.Finder.Addresses(), func(a string) bool { return a == l.Address() })
	// The first node may stop because it has diverged.
	for _, address := range append([]string{l.Address()}, others...) {
		reached := false
		err = fetch(ctx, address, c.config, verifyKind, func(r io.Reader) error {
			reached = true
			return json.NewDecoder(r).Decode(&v)
		})
		if err == nil {
			return v, v.err()
		}
		err = fmt.Errorf("replicated: verify the state through the node at %s: %w", address, err)
		if ctx.Err() != nil {
			break
		}
		// A node that wants the client to try another one closes the connection.
		if reached && !errors.Is(err, stream.ErrLost) {
			break
		}
	}
	return Verification{}, err
}
