package roster

import (
	"net"
	"time"

	"github.com/tenet-go/tenet/internal/creation"
	"github.com/tenet-go/tenet/internal/sched"
)

// This file connects an init to the surveys of a node that has not started.

const (
	// maxInits bounds the requests that wait for a survey.
	maxInits = 4
	// initTimeout is how long each may wait. An init repeats its request.
	initTimeout = 5 * time.Second
)

// initCall is a request of an init. The zero value stands for none.
type initCall struct {
	request creation.Request
	// response has room for one value.
	response chan creation.Response
	deadline time.Time
}

func (c initCall) respond(response creation.Response) {
	if c.response != nil {
		c.response <- response
	}
}

// takeInit returns the next request whose caller still waits.
func (r *Roster) takeInit() initCall {
	for {
		select {
		case call := <-r.inits:
			if r.rt.Now().Before(call.deadline) {
				return call
			}
		default:
			return initCall{}
		}
	}
}

// serveInit passes a request to the next survey.
func (l lobby) serveInit(conn net.Conn) {
	refusal := l.config.TLS.RequireAdmin(conn, l.config.Cluster)
	creation.Serve(l.rt, conn, refusal, func(request creation.Request) creation.Response {
		busy := creation.Response{Obstacle: "the node is still asking its seeds"}
		call := initCall{request: request, response: make(chan creation.Response, 1), deadline: l.rt.Now().Add(initTimeout)}
		select {
		case l.inits <- call:
		default:
			return busy
		}
		l.hurry()

		timeout := l.rt.NewTimer(initTimeout)
		defer timeout.Stop()
		select {
		case response := <-sched.Case(l.rt, call.response):
			return response
		case <-sched.Case(l.rt, l.closing):
			return creation.Response{Obstacle: "the node is starting or stopping"}
		case <-sched.Wait(l.rt, timeout.C):
			return busy
		}
	})
}

// selfCreates reports whether the founders need no command.
func (r *Roster) selfCreates() bool {
	c := &r.config
	return c.Rule.SelfCreates(c.Network, append([]string{c.Listen, c.Advertise}, c.Seeds...)...)
}

// explain returns what a node says about its reason to wait. One without data also tells that
// to its callers.
func (r *Roster) explain(reason error) error {
	if r.stored.Cluster.Exists() {
		return reason
	}
	const rejoin = "start a member, and this node joins by itself"
	why := creation.Explain(rejoin, creation.Advice(r.selfCreates(), r.config.Cluster, r.config.Advertise), reason)
	r.mu.Lock()
	defer r.mu.Unlock()
	r.waiting = why
	return why
}

// The following methods tell the transport that the node is empty.

func (l lobby) Waiting() error {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.waiting
}

// HasCluster is never used, because a lobby dials no peer.
func (lobby) HasCluster() <-chan struct{} { return nil }

func (lobby) ServesWhileWaiting(kind string, _ bool) bool {
	return kind == cardKind || kind == creation.Kind
}
