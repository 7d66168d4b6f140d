package group

import (
	"context"

	"github.com/tenet-go/tenet/host"
)

// Shutdown is [Detector.Leave], under the name that all services share.
func (d *Detector) Shutdown(ctx context.Context) error { return d.Leave(ctx) }

// Done returns a channel that is closed when the member has stopped.
func (d *Detector) Done() <-chan struct{} { return d.group.Stopped() }

// Err returns the reason that the member stopped, or nil while it runs.
func (d *Detector) Err() error { return d.runner.Err() }

// Health reports the member's readiness, problems and metrics. A member needs no
// other one to be ready, but is not while it is alone and its seeds reject it.
func (d *Detector) Health(ctx context.Context) host.Health {
	h := d.group.Health(ctx, nil)
	d.mu.Lock()
	defer d.mu.Unlock()
	h.Fail(d.rejection)
	return h
}
