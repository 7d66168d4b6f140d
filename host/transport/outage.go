package transport

import (
	"errors"
	"io"
	"net"
	"slices"
	"syscall"
	"time"
)

// A peer that has not started yet or has shut down looks like one that has
// crashed: it hangs up, or does not respond. So such a failure causes a warning
// only if it lasts or recurs. Any other failure causes one at once.
const (
	// outageGrace is how long a peer may be unreachable without a warning. With
	// the attempts before and after it, and a pause, the warning takes up to 30 s.
	outageGrace = 15 * time.Second
	// A peer is warned about when it has lost maxBrief connections in a row, each
	// within briefConnection. It may be in a crash loop.
	maxBrief        = 3
	briefConnection = time.Minute
)

// noResponse is the error of an attempt to connect that no node has responded to.
type noResponse struct{ cause error }

func (e noResponse) Error() string { return e.cause.Error() }
func (e noResponse) Unwrap() error { return e.cause }

// hangUps are the errors of a connection that one of its ends has closed.
var hangUps = []error{
	io.EOF, io.ErrUnexpectedEOF, io.ErrClosedPipe, net.ErrClosed,
	syscall.ECONNRESET, syscall.ECONNABORTED, syscall.EPIPE,
	syscall.Errno(10053), syscall.Errno(10054), // Windows: WSAECONNABORTED, WSAECONNRESET
}

// hungUp reports whether err only means that a connection was closed.
func hungUp(err error) bool {
	if errors.Is(err, errExpectsTLS) {
		return false
	}
	return slices.ContainsFunc(hangUps, func(hangUp error) bool { return errors.Is(err, hangUp) })
}

// outage is what has gone wrong with a peer's connections. peer.mu guards it.
type outage struct {
	// since is the time of the first failure after the last success, or zero.
	since [purposes]time.Time
	// warned has the kinds of errors that were logged as warnings in this outage.
	warned []string
	// brief counts the connections for messages in a row that were lost early.
	brief int
	// partsLost counts the connections for parts that were lost since the one for
	// messages was made. A restart of the peer explains only one.
	partsLost int
}

// countLoss records the loss of the connection for messages.
func (o *outage) countLoss(lasted time.Duration) {
	if lasted < briefConnection {
		o.brief++
	} else {
		o.brief = 0
	}
}

// countPartsLoss records the loss of a connection for parts.
func (p *peer) countPartsLoss() {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.outage.partsLost++
}

// endOutage records that a connection was made.
func (p *peer) endOutage(why purpose) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if why == forMessages {
		// The other connections are dialed on demand, perhaps much later.
		p.outage = outage{brief: p.outage.brief}
	} else {
		p.outage.since[why] = time.Time{}
	}
}

// logFailure logs a failed connection. orderly means that a start or shutdown of
// the peer can explain it. The caller holds mu.
func (p *peer) logFailure(why purpose, err error, orderly bool) {
	o := &p.outage
	if !p.kept.Load() {
		*o = outage{} // a guest may come and go
		return
	}
	first := o.since[why].IsZero()
	if first {
		o.since[why] = p.t.rt.Now()
	}
	lasted := p.t.rt.Since(o.since[why])
	switch {
	case !orderly:
		p.warnOnce(kindOf(err), "transport: connection failed, retrying", "error", err)
	case lasted >= outageGrace:
		p.warnOnce(unreachable, "transport: connection failed, retrying", "for", lasted-lasted%time.Second, "error", err)
	case why == forMessages && o.brief >= maxBrief:
		p.warnOnce("brief", "transport: connection lost repeatedly, retrying", "times", o.brief, "error", err)
	case why == forParts && o.partsLost >= maxBrief:
		p.warnOnce("parts", "transport: connection for snapshots lost repeatedly, retrying", "times", o.partsLost, "error", err)
	case first && why == forMessages:
		p.t.config.Logger.Info("transport: not connected", "node", p.id, "address", p.where(), "error", err)
	}
}

// warnOnce logs the first warning of each kind in an outage.
func (p *peer) warnOnce(kind, message string, args ...any) {
	if slices.Contains(p.outage.warned, kind) {
		return
	}
	p.outage.warned = append(p.outage.warned, kind)
	p.t.config.Logger.Warn(message, append([]any{"node", p.id, "address", p.where()}, args...)...)
}

// unreachable is the kind of all errors that are not a mismatch of the two ends.
const unreachable = "unreachable"

func kindOf(err error) string {
	var refused *RefusedError
	switch {
	case errors.As(err, &refused):
		return refused.Reason.Error()
	case errors.Is(err, errExpectsTLS):
		return "TLS"
	}
	return unreachable
}
